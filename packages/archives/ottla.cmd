@echo off
rem Runs Ottla with the Node.js in this archive, or with the one that OTTLA_NODE names.
setlocal

rem These settings are meant for the user's own Node.js programs. "ottla run" gives them back to its command.
if not defined NODE_OPTIONS set "OTTLA_SAVED_NODE_OPTIONS= "
for %%v in (NODE_OPTIONS NODE_PATH NODE_DEBUG NODE_V8_COVERAGE NODE_COMPILE_CACHE NODE_ICU_DATA) do if defined %%v (
  for /f "tokens=1* delims==" %%a in ('set NODE_') do set "OTTLA_SAVED_%%a=%%b"
  set "%%v="
)
if defined OTTLA_NODE_OPTIONS set "NODE_OPTIONS=%OTTLA_NODE_OPTIONS%"

rem The commands that Ottla suggests begin with this.
set "OTTLA_LAUNCHER=%~f0"

if not defined OTTLA_NODE set "OTTLA_NODE=%~dp0..\lib\node\node.exe"
"%OTTLA_NODE%" "%~dp0..\lib\ottla\dist\bundle\main.cjs" %*
exit /b %errorlevel%
