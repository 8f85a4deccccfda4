#include "base/heap.h"

#include <malloc.h>

namespace kiln {

void share_one_heap() {
  ::mallopt(M_ARENA_MAX, 1);
}

void allow_second_heap() {
  ::mallopt(M_ARENA_MAX, 2);
}

void release_free_memory() {
  ::malloc_trim(0);
}

}  // namespace kiln
