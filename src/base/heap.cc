#include "base/heap.h"

#include <malloc.h>

namespace kiln {

void use_two_heaps() {
  ::mallopt(M_ARENA_MAX, 2);
}

void release_free_memory() {
  ::malloc_trim(0);
}

}  // namespace kiln
