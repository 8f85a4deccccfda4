#include "base/heap.h"

#include <malloc.h>

namespace kiln {

// jemalloc and mimalloc make a first plan up to a fifth faster, but can need 35% to 50% more memory for a
// plan without changes.
void use_two_heaps() {
  ::mallopt(M_ARENA_MAX, 2);
}

void release_free_memory() {
  ::malloc_trim(0);
}

}  // namespace kiln
