// Preloaded into a server, this appends one byte to the file that SYNC_COUNT_FILE names for each call that waits for the disk.
// With SYNC_DELAY_MS, each call also takes that long, one call at a time, as on a disk that flushes its whole cache.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static pthread_mutex_t disk = PTHREAD_MUTEX_INITIALIZER;

static void count(void) {
  int file = open(getenv("SYNC_COUNT_FILE"), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (file < 0 || write(file, ".", 1) != 1) abort();
  close(file);
  const char *delay_ms = getenv("SYNC_DELAY_MS");
  if (delay_ms == NULL) return;
  pthread_mutex_lock(&disk);
  usleep(1000 * atoi(delay_ms));
  pthread_mutex_unlock(&disk);
}

int fsync(int file) {
  count();
  return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  count();
  return syscall(SYS_fdatasync, file);
}

// Apache Kafka maps its indexes into memory, and syncs them with this call.
int msync(void *address, size_t length, int flags) {
  if (flags & MS_SYNC) count();
  return syscall(SYS_msync, address, length, flags);
}
