#include "base/heap.h"

#include <malloc.h>

namespace kiln {

void share_one_heap() {
  ::mallopt(M_ARENA_MAX, 1);
}

}  // namespace kiln
