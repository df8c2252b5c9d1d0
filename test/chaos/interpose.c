/*
 * Preloaded into agents and mysqlds, so that one process can be given a disk that stalls, is slow, fails or is full, and a wall clock that is wrong, while the machine's
 * own stay as they are; and so that it can end between two of its steps. Each process maps FOLDER/<pid>; interposer.ts writes there what is to happen.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

enum { DISK_WORKS = 0, DISK_STALLS = 1, DISK_FAILS = 2, DISK_FULL = 3, DISK_SLOW = 4, DISK_READS_SLOWLY = 5 };

struct control {
  volatile int64_t disk;
  /* Added to what the wall clock says, in nanoseconds. */
  volatile int64_t clock_ns;
  /* How much longer a slow disk takes each time. */
  volatile int64_t slow_us;
  /* The process kills itself after so many steps; 0: it does not. A step ends just before something is made durable, and just after it. */
  int64_t steps_left;
  /* When it did so, by the machine's wall clock. */
  volatile int64_t crashed_at_ns;
};

static struct control nothing;
static struct control *control = &nothing;
static const int64_t SECOND = 1000000000;
static const int64_t SLICE_NS = 50000000;
/* A time of a clock that counts from the machine's start is less than 30 years. */
static const time_t WALL_CLOCK_FROM = 1000000000;

static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static ssize_t (*real_write)(int, const void *, size_t);
static ssize_t (*real_writev)(int, const struct iovec *, int);
static ssize_t (*real_pread)(int, void *, size_t, off64_t);
static ssize_t (*real_pwrite)(int, const void *, size_t, off64_t);
static ssize_t (*real_pwritev)(int, const struct iovec *, int, off64_t);
static int (*real_fallocate)(int, int, off64_t, off64_t);
static int (*real_posix_fallocate)(int, off64_t, off64_t);
static int (*real_statfs)(const char *, struct statfs64 *);
static int (*real_wait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
static int (*real_clockwait)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);

__attribute__((constructor)) static void begin(void) {
  real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  real_write = dlsym(RTLD_NEXT, "write");
  real_writev = dlsym(RTLD_NEXT, "writev");
  real_pwrite = dlsym(RTLD_NEXT, "pwrite64");
  real_pwritev = dlsym(RTLD_NEXT, "pwritev64");
  real_fallocate = dlsym(RTLD_NEXT, "fallocate64");
  real_posix_fallocate = dlsym(RTLD_NEXT, "posix_fallocate64");
  real_statfs = dlsym(RTLD_NEXT, "statfs64");
  /* On x86-64 the oldest version of this one works on another kind of condition. */
  real_wait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
  if (real_wait == NULL) real_wait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  real_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  char path[4096];
  snprintf(path, sizeof path, "%s/%d", FOLDER, (int)getpid());
  int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return;
  if (ftruncate(fd, sizeof(struct control)) == 0) {
    void *map = mmap(NULL, sizeof(struct control), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (map != MAP_FAILED) {
      control = map;
      /* The machine may have given the number of an earlier process again. */
      memset(map, 0, sizeof(struct control));
    }
  }
  close(fd);
}

static void end_step(void) {
  if (control->steps_left <= 0 || __atomic_sub_fetch(&control->steps_left, 1, __ATOMIC_SEQ_CST) != 0)
    return;
  struct timespec now;
  real_clock_gettime(CLOCK_REALTIME, &now);
  control->crashed_at_ns = now.tv_sec * SECOND + now.tv_nsec;
  kill(getpid(), SIGKILL);
}

/* Nothing becomes durable while the disk stalls. */
static int disk_fails(void) {
  if (control->disk == DISK_SLOW) usleep(control->slow_us);
  while (control->disk == DISK_STALLS) usleep(2000);
  if (control->disk != DISK_FAILS) return 0;
  errno = EIO;
  return 1;
}

/* A write to a file like that is an fsync as well: raft's log is one. */
static int is_durable(int fd) {
  const int is_watched = control->disk != DISK_WORKS || control->steps_left > 0;
  return is_watched && (fcntl(fd, F_GETFL) & O_DSYNC) != 0;
}

#define BETWEEN_STEPS(result_type, write)      \
  end_step();                                  \
  result_type result = disk_fails() ? -1 : write; \
  end_step();                                  \
  return result

int fsync(int fd) { BETWEEN_STEPS(int, real_fsync(fd)); }

int fdatasync(int fd) { BETWEEN_STEPS(int, real_fdatasync(fd)); }

/* A full disk takes what replaces bytes that are there, and nothing that makes a file longer. */
static int is_full_for(int fd, off64_t end) {
  struct stat64 file;
  if (control->disk != DISK_FULL || fstat64(fd, &file) != 0 || !S_ISREG(file.st_mode)) return 0;
  if (end <= file.st_size) return 0;
  errno = ENOSPC;
  return 1;
}

/* Where the next write without a place of its own ends; who appends is always behind the end. */
static off64_t end_of_next(int fd, size_t size) {
  if (control->disk != DISK_FULL) return 0;
  return (fcntl(fd, F_GETFL) & O_APPEND) != 0 ? INT64_MAX : lseek64(fd, 0, SEEK_CUR) + (off64_t)size;
}

static size_t size_of(const struct iovec *parts, int count) {
  size_t size = 0;
  for (int index = 0; index < count; index += 1) size += parts[index].iov_len;
  return size;
}

ssize_t write(int fd, const void *bytes, size_t size) {
  /* As with the clock below. */
  if (real_write == NULL) real_write = dlsym(RTLD_NEXT, "write");
  return is_full_for(fd, end_of_next(fd, size)) ? -1 : real_write(fd, bytes, size);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  return is_full_for(fd, end_of_next(fd, size_of(parts, count))) ? -1 : real_writev(fd, parts, count);
}

int fallocate64(int fd, int mode, off64_t offset, off64_t size) {
  return is_full_for(fd, offset + size) ? -1 : real_fallocate(fd, mode, offset, size);
}

int posix_fallocate64(int fd, off64_t offset, off64_t size) {
  return is_full_for(fd, offset + size) ? ENOSPC : real_posix_fallocate(fd, offset, size);
}

/* The reads of all threads take turns, one every slow_us, as on a volume with limited IOPS. */
ssize_t pread64(int fd, void *bytes, size_t size, off64_t offset) {
  static int64_t next_us;
  if (real_pread == NULL) real_pread = dlsym(RTLD_NEXT, "pread64");
  if (control->disk == DISK_READS_SLOWLY) {
    struct timespec now;
    real_clock_gettime(CLOCK_MONOTONIC, &now);
    const int64_t now_us = now.tv_sec * 1000000 + now.tv_nsec / 1000;
    int64_t seen, turn_us;
    do {
      seen = __atomic_load_n(&next_us, __ATOMIC_RELAXED);
      turn_us = seen > now_us ? seen : now_us;
    } while (!__sync_bool_compare_and_swap(&next_us, seen, turn_us + control->slow_us));
    if (turn_us > now_us) usleep(turn_us - now_us);
  }
  return real_pread(fd, bytes, size, offset);
}

ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t offset) {
  if (is_full_for(fd, offset + (off64_t)size)) return -1;
  if (!is_durable(fd)) return real_pwrite(fd, bytes, size, offset);
  BETWEEN_STEPS(ssize_t, real_pwrite(fd, bytes, size, offset));
}

ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t offset) {
  if (is_full_for(fd, offset + (off64_t)size_of(parts, count))) return -1;
  if (!is_durable(fd)) return real_pwritev(fd, parts, count, offset);
  BETWEEN_STEPS(ssize_t, real_pwritev(fd, parts, count, offset));
}

/* Who asks for room is told that there is none. */
int statfs64(const char *path, struct statfs64 *space) {
  int result = real_statfs(path, space);
  if (result == 0 && control->disk == DISK_FULL) space->f_bavail = space->f_bfree = 0;
  return result;
}

/* The same structure where a file's size has 64 bits anyway. */
int statfs(const char *path, struct statfs *space) {
  _Static_assert(sizeof(struct statfs) == sizeof(struct statfs64), "a 64-bit machine");
  return statfs64(path, (struct statfs64 *)space);
}

static void add(struct timespec *time, int64_t ns) {
  int64_t nanos = time->tv_nsec + ns % SECOND;
  time->tv_sec += ns / SECOND + (nanos >= SECOND) - (nanos < 0);
  time->tv_nsec = nanos + (nanos < 0 ? SECOND : 0) - (nanos >= SECOND ? SECOND : 0);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  /* Others ask before this library is ready. */
  if (real_clock_gettime == NULL) real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  int result = real_clock_gettime(clock, time);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
    add(time, control->clock_ns);
  return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  (void)zone;
  struct timespec now;
  if (clock_gettime(CLOCK_REALTIME, &now) != 0) return -1;
  time->tv_sec = now.tv_sec;
  time->tv_usec = now.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  if (clock_gettime(CLOCK_REALTIME, &now) != 0) return -1;
  if (result != NULL) *result = now.tv_sec;
  return now.tv_sec;
}

static int is_before(const struct timespec *a, const struct timespec *b) {
  return a->tv_sec < b->tv_sec || (a->tv_sec == b->tv_sec && a->tv_nsec < b->tv_nsec);
}

/*
 * Who waits until a wall clock's time is woken when that clock is set beyond it, also if the wait has begun before: so it is looked at anew, often.
 */
static int wait_by_wall_clock(pthread_cond_t *condition, pthread_mutex_t *mutex,
                              const struct timespec *until) {
  for (;;) {
    struct timespec slice, real = *until;
    add(&real, -control->clock_ns);
    real_clock_gettime(CLOCK_REALTIME, &slice);
    add(&slice, SLICE_NS);
    int is_last = is_before(&real, &slice);
    int result = real_wait(condition, mutex, is_last ? &real : &slice);
    if (result != ETIMEDOUT || is_last) return result;
  }
}

int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until) {
  return until->tv_sec > WALL_CLOCK_FROM ? wait_by_wall_clock(condition, mutex, until)
                                         : real_wait(condition, mutex, until);
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock,
                           const struct timespec *until) {
  return clock == CLOCK_REALTIME ? wait_by_wall_clock(condition, mutex, until)
                                 : real_clockwait(condition, mutex, clock, until);
}
