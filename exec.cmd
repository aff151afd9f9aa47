@rem The "start" script of package.json begins with "exec", so that a POSIX shell passes signals on to the broker.
@rem cmd.exe has no such command and finds this file instead, which runs the rest of the line.
@%*
