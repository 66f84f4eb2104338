// Shared by the two Node.js clients: reads records from one file per partition, and writes records to standard output.
import { readdirSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'

const RECORDS_PER_REQUEST = 10_000

/** Yields batches of { partition, value }, taking from each partition's file in turn. */
export function* batches(folder) {
  const files = readdirSync(folder).sort()
  const lines = files.map(file => readFileSync(join(folder, file), 'latin1').trimEnd().split('\n'))
  const longest = Math.max(...lines.map(file => file.length))
  let batch = []
  for (let line = 0; line < longest; line++) {
    for (let partition = 0; partition < lines.length; partition++) {
      if (line < lines[partition].length) batch.push({ partition, value: lines[partition][line] })
    }
    if (batch.length >= RECORDS_PER_REQUEST) {
      yield batch
      batch = []
    }
  }
  if (batch.length > 0) yield batch
}

/** Collects lines and writes them in large chunks. */
export class Output {
  #lines = []

  print(line) {
    this.#lines.push(line)
    if (this.#lines.length >= 10_000) this.flush()
  }

  flush() {
    if (this.#lines.length === 0) return
    let bytes = Buffer.from(`${this.#lines.join('\n')}\n`, 'latin1')
    this.#lines = []
    while (bytes.length > 0) bytes = bytes.subarray(writeSync(1, bytes))
  }
}
