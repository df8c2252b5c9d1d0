/*
 * A network volume for the processes that preload this library. The read of a single InnoDB page
 * takes 1 ms longer, and all reads and writes of files share one limit on throughput. Asynchronous
 * requests count against the limit, but have no latency of their own.
 *
 * Compile it with -DSTATE='"FILE"' -DBYTES_PER_SECOND=N. FILE has 32 bytes, which all users of one
 * volume share.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define PAGE_BYTES 16384
/* An idle volume earns this much credit, which also absorbs the inaccuracy of short sleeps. */
#define BURST_NS 20000000L

static struct state { long single_reads, bytes_read, bytes_written, busy_until_ns; } own, *state = &own;

__attribute__((constructor)) static void start(void) {
  int fd = open(STATE, O_RDWR);
  if (fd < 0) return;
  state = mmap(0, sizeof own, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  close(fd);
}

static void transfer(long *counter, long bytes) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  long now = time.tv_sec * 1000000000L + time.tv_nsec, before = state->busy_until_ns, until;
  do until = (before > now - BURST_NS ? before : now - BURST_NS) + bytes * 1e9 / BYTES_PER_SECOND;
  while (!__atomic_compare_exchange_n(&state->busy_until_ns, &before, until, 0, __ATOMIC_RELAXED, __ATOMIC_RELAXED));
  __atomic_add_fetch(counter, bytes, __ATOMIC_RELAXED);
  if (until > now) usleep((until - now) / 1000);
}

/* Transfers of less than a page are left out, because they are mostly logs and source files. */
static ssize_t counted(long *counter, int fd, ssize_t bytes) {
  struct stat file;
  if (bytes >= PAGE_BYTES && fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) transfer(counter, bytes);
  return bytes;
}

ssize_t pread64(int fd, void *to, size_t size, off_t at) {
  if (size == PAGE_BYTES && at % PAGE_BYTES == 0) {
    __atomic_add_fetch(&state->single_reads, 1, __ATOMIC_RELAXED);
    usleep(1000);
  }
  return counted(&state->bytes_read, fd, syscall(SYS_pread64, fd, to, size, at));
}
ssize_t pread(int fd, void *to, size_t size, off_t at) { return pread64(fd, to, size, at); }
ssize_t read(int fd, void *to, size_t size) {
  return counted(&state->bytes_read, fd, syscall(SYS_read, fd, to, size));
}

ssize_t pwrite64(int fd, const void *from, size_t size, off_t at) {
  return counted(&state->bytes_written, fd, syscall(SYS_pwrite64, fd, from, size, at));
}
ssize_t pwrite(int fd, const void *from, size_t size, off_t at) { return pwrite64(fd, from, size, at); }
ssize_t write(int fd, const void *from, size_t size) {
  return counted(&state->bytes_written, fd, syscall(SYS_write, fd, from, size));
}

/* The function of libaio, which returns a negative error number. */
int io_submit(aio_context_t context, long count, struct iocb **requests) {
  for (long at = 0; at < count; at++) {
    int is_read = requests[at]->aio_lio_opcode == IOCB_CMD_PREAD;
    transfer(is_read ? &state->bytes_read : &state->bytes_written, requests[at]->aio_nbytes);
  }
  long submitted = syscall(SYS_io_submit, context, count, requests);
  return submitted < 0 ? -errno : submitted;
}
