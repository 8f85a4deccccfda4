#pragma once

namespace kiln {

/// Threads take memory from two heaps from now on (mallopt(3), M_ARENA_MAX). Two threads that compute would
/// wait for the lock of a single heap. The others mostly wait, and with a heap each, none could use the room
/// that another has left. Call it before a second thread exists.
void use_two_heaps();

/// Returns the free pages in the middle of the heap to the system. A large buffer cannot use them.
void release_free_memory();

}  // namespace kiln
