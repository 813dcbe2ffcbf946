import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { customDecoder, type CustomOptions } from '../../../src-main/formats/decoders/custom/custom-decoder.ts'

/** Writes files into a folder that is deleted after the test, and returns the path of the first. */
export function writeDecoderFiles(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench decoders ü-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return join(folder, Object.keys(files)[0] ?? '')
}

/** The decoder in the first of these files. It has time enough on a busy machine, and its thread ends with the test. */
export function decoderOfFiles(files: Readonly<Record<string, string>>, options: CustomOptions = {}) {
  const path = writeDecoderFiles(files)
  const decoder = customDecoder(path, { callWithinMs: 20_000, ...options })
  onTestFinished(() => decoder.close())
  return { path, decoder }
}
