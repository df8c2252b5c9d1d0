/* Makes a process believe that the node's fs.aio-max-nr is used up. */
#include <errno.h>

int io_setup(unsigned events, void *context) {
  (void)events;
  (void)context;
  return -EAGAIN;
}
