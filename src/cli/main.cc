#include "base/heap.h"
#include "cli/program.h"

int main(int argc, char** argv) {
  kiln::share_one_heap();
  return kiln::cli::program(argc, argv);
}
