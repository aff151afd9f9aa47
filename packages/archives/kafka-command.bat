@echo off
rem Runs Ottla's version of the Kafka script that has this file's name.
"%~dp0..\bin\ottla.cmd" %~n0 %*
