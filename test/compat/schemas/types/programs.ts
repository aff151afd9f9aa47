// Runs the table's values through the packages, from their source. A program writes each value to the topic `row-INDEX`
// with the language's name as the key, first by the topic's subject and then by naming it. It prints "INDEX error" for a failure.
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, runOrThrow } from '../../../support/processes.ts';
import { downloadJars } from '../../../support/toolchain.ts';
import { ROWS, type Row } from './table.ts';

const TIMEOUT_MS = 300_000;
const packages = join(repositoryPath, 'packages');

const calls = (language: 'python' | 'java' | 'go', call: (index: number, value: string, row: Row) => string) =>
  ROWS.flatMap((row, index) => (row[language] === undefined ? [] : [call(index, row[language], row)])).join('\n');

function python(_folder: string, address: string): Promise<string> {
  const program = `
import math, sys, ottla
from datetime import *
from decimal import Decimal
from uuid import UUID

kafka = ottla.connect(sys.argv[1])

def row(index, value):
    record = {"key": "python", "value": {"plain": value, "choice": value, "list": [value], "map": {"k": value}}}
    for schema in (None, f"row-{index}-value"):
        try:
            kafka.produce(f"row-{index}", [record], value_schema=schema)
        except ottla.OttlaError as error:
            print(index, error)

${calls('python', (index, value) => `row(${index}, ${value})`)}`;
  const env = { ...process.env, PYTHONPATH: join(packages, 'python/src') };
  return runOrThrow('python3', ['-B', '-c', program, address], { env, timeoutMs: TIMEOUT_MS });
}

/** It also prints "official INDEX hex" for each value that Avro's library takes. */
async function java(folder: string, address: string): Promise<string> {
  const program = `
import dev.ottla.*;
import java.math.*;
import java.nio.ByteBuffer;
import java.time.*;
import java.util.*;

class Rows {
  public static void main(String[] args) throws Exception {
    try (Ottla kafka = Ottla.connect(args[0])) {
${calls('java', (index, value, row) => `TypesWriter.row(kafka, ${index}, ${value}, ${row.json === undefined && !row.refusal});`)}
    }
  }
}`;
  writeFileSync(join(folder, 'Rows.java'), program);
  const jars = await downloadJars('types-jars', 'pom.xml', import.meta.dirname);
  const sources = globSync(join(packages, 'java/ottla/src/main/java/dev/**/*.java'));
  const own = [join(folder, 'Rows.java'), join(import.meta.dirname, 'TypesWriter.java')];
  const classes = join(folder, 'classes');
  const quick = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
  await runOrThrow('javac', [...quick.map((flag) => `-J${flag}`), '-d', classes, '-cp', jars, ...sources, ...own], {
    timeoutMs: TIMEOUT_MS,
  });
  return runOrThrow('java', [...quick, '-cp', `${classes}:${jars}`, 'Rows', address], { timeoutMs: TIMEOUT_MS });
}

/** It also reads each record back into the type that it wrote, and prints a difference as an error. */
function go(folder: string, address: string): Promise<string> {
  const program = `package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"reflect"
	"time"
	"uuid"

	"ottla/ottlatest"
)

type Named []byte
type Wrapped struct{ time.Time }
type Packed struct {
	Type  string        \`json:"@type"\`
	Value time.Duration \`json:"value"\`
}
type Inner[T any] struct {
	Plain T \`json:"plain"\`
}
type Record[T any] struct {
	Inner  Inner[T]     \`json:",embed"\`
	Choice *T           \`json:"choice"\`
	List   [1]T         \`json:"list"\`
	Map    map[string]T \`json:"map"\`
}

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func at(text string) time.Time       { return must(time.Parse(time.RFC3339, text)) }
func span(text string) time.Duration { return must(time.ParseDuration(text)) }

func recordOf[T any](value T) Record[T] {
	record := Record[T]{Inner[T]{value}, &value, [1]T{value}, map[string]T{"k": value}}
	if reflect.TypeFor[T]().Kind() == reflect.Pointer {
		record.Choice = nil
	}
	return record
}

var ctx = context.Background()
var kafka = must(ottlatest.Connect(ctx, ottlatest.ConnectOptions{Bootstrap: os.Args[1]}))

func row[T any](index int, value, expected T) {
	topic := fmt.Sprint("row-", index)
	for _, schema := range []string{"", topic + "-value"} {
		options := ottlatest.ProduceOptions{ValueSchema: schema}
		if _, err := kafka.ProduceWith(ctx, topic, options, ottlatest.NewRecord{Key: "go", Value: recordOf(value)}); err != nil {
			fmt.Println(index, err)
			continue
		}
		var read Record[T]
		err := must(kafka.Records(ctx, topic, ottlatest.RecordsOptions{Filter: "key == 'go'"}))[0].JSON(&read)
		if err != nil || !reflect.DeepEqual(read, recordOf(expected)) {
			fmt.Println(index, "was read as", read, err)
		}
	}
}

func main() {
${calls('go', (index, value, { goReads = value }) => `row(${index}, ${value}, ${goReads})`)}
}`;
  const cwd = join(folder, 'go');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'main.go'), program);
  const replaced = `require ottla v0.0.0\nreplace ottla => ${JSON.stringify(join(packages, 'go'))}`;
  writeFileSync(join(cwd, 'go.mod'), `module rows\ngo 1.27\n${replaced}\n`);
  return runOrThrow('go', ['run', '.', address], { cwd, timeoutMs: TIMEOUT_MS });
}

export const PROGRAMS = { python, java, go };
