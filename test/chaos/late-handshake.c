/* Delays the TLS handshake records that a process writes, as a busy scheduler can, while $LATE_HANDSHAKE exists. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t write(int fd, const void *buffer, size_t size) {
  const unsigned char *bytes = buffer;
  const char *flag = getenv("LATE_HANDSHAKE");
  if (size > 5 && bytes[0] == 22 && bytes[1] == 3 && flag && access(flag, F_OK) == 0) usleep(500000);
  return syscall(SYS_write, fd, buffer, size);
}
