#include "base/heap.h"
#include "cli/program.h"

int main(int argc, char** argv) {
  kiln::use_two_heaps();
  return kiln::cli::program(argc, argv);
}
