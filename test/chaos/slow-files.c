/*
 * Delays the syncs of chosen files in all processes of a member, including those that start later.
 * FOLDER/<member>.slow holds the delay in milliseconds and a part of the files' path. The process
 * completes other I/O meanwhile, as on a saturated volume, so it is slow but does not hang. If the
 * third field is 1, the thread only sleeps.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char block[1 << 20];

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* A thread that waits for a disk is in uninterruptible sleep, and so is the caller of vfork. */
static void wait_for_disk(void) {
  const pid_t child = vfork();
  if (child == 0) {
    syscall(SYS_nanosleep, &(struct timespec){0, 200000000}, NULL);
    _exit(0);
  }
  if (child > 0) waitpid(child, NULL, 0);
}

static void delay(int fd) {
  const char *member = getenv("RADONDB_MEMBER");
  if (member == NULL) return;
  char rule_path[1024], path[1024] = "", link[32], files[64];
  long ms;
  int is_idle = 0;
  snprintf(rule_path, sizeof rule_path, "%s/%s.slow", FOLDER, member);
  FILE *rule = fopen(rule_path, "re");
  if (rule == NULL) return;
  const int fields = fscanf(rule, "%ld %63s %d", &ms, files, &is_idle);
  fclose(rule);
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (fields < 2 || readlink(link, path, sizeof path - 1) < 0 || strstr(path, files) == NULL) return;
  /* This file also proves to interposer.ts that a sync was delayed. */
  snprintf(path, sizeof path, "%s/%s.delayed", FOLDER, member);
  const int other = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  for (const long until = now_ms() + ms; now_ms() < until && access(rule_path, F_OK) == 0;) {
    if (is_idle) {
      usleep(20000);
      continue;
    }
    if (pwrite(other, block, sizeof block, 0) > 0) syscall(SYS_fdatasync, other);
    wait_for_disk();
  }
  close(other);
}

#define DELAYED(name)                                 \
  int name(int fd) {                                  \
    static int (*next)(int);                          \
    if (next == NULL) next = dlsym(RTLD_NEXT, #name); \
    delay(fd);                                        \
    return next(fd);                                  \
  }

DELAYED(fsync)
DELAYED(fdatasync)
