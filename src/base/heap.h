#pragma once

namespace kiln {

/// All threads take memory from one heap from now on (mallopt(3), M_ARENA_MAX). They mostly wait, and with a
/// heap each the rows that one reads would not use the room that reading the file has left.
void share_one_heap();
/// For two threads that compute at the same time, and would wait for the lock of one heap. glibc ignores it
/// once a second thread has taken memory.
void allow_second_heap();

/// Returns the free pages in the middle of the heap to the system. A large buffer cannot use them.
void release_free_memory();

}  // namespace kiln
