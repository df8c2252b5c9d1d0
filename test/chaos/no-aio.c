/*
 * Makes a process believe that the node's fs.aio-max-nr is almost used up. InnoDB first asks for one
 * event, and does without native I/O by itself if even that fails.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/syscall.h>
#include <unistd.h>

int io_setup(unsigned events, void *context) {
  if (events > 1) return -EAGAIN;
  return syscall(SYS_io_setup, events, context) == 0 ? 0 : -errno;
}
