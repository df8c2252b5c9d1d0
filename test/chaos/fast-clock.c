/*
 * Puts a process 45 s ahead while the folder FAST_CLOCKS has a file with its ID as the name.
 * It changes only gettimeofday(), from which mysqld and Node.js take the date, so timers keep working.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int gettimeofday(struct timeval *value, void *zone) {
  static _Atomic long ahead, checked;
  struct timespec now;
  (void)zone;
  clock_gettime(CLOCK_REALTIME, &now);
  if (checked != now.tv_sec && getenv("FAST_CLOCKS") != NULL) {
    char path[4096];
    checked = now.tv_sec;
    snprintf(path, sizeof path, "%s/%d", getenv("FAST_CLOCKS"), getpid());
    ahead = access(path, F_OK) == 0 ? 45 : 0;
  }
  value->tv_sec = now.tv_sec + ahead;
  value->tv_usec = now.tv_nsec / 1000;
  return 0;
}
