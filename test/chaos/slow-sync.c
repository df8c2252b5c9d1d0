/* Makes every sync take DELAY_US longer, as on a network volume. It can be preloaded together with interpose.c. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static void delay(void) {
  struct timespec left = {DELAY_US / 1000000, DELAY_US % 1000000 * 1000};
  while (nanosleep(&left, &left) != 0 && errno == EINTR) continue;
}

/* Raft's log calls no fsync: it is opened with O_DSYNC, so each write is a sync. */
static int is_durable(int fd) { return (fcntl(fd, F_GETFL) & O_DSYNC) != 0; }

#define DELAYED(is_sync, name, ...)                 \
  static __typeof__(name) *next;                    \
  if (next == NULL) next = dlsym(RTLD_NEXT, #name); \
  if (is_sync) delay();                             \
  return next(__VA_ARGS__)

int fsync(int fd) { DELAYED(1, fsync, fd); }

int fdatasync(int fd) { DELAYED(1, fdatasync, fd); }

ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t offset) {
  DELAYED(is_durable(fd), pwrite64, fd, bytes, size, offset);
}

ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t offset) {
  DELAYED(is_durable(fd), pwritev64, fd, parts, count, offset);
}
