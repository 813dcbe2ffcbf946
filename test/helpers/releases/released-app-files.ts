import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'

/** Returns a temporary copy of the files that a release wrote, because the app renames a file that it cannot read. */
export function copyReleasedAppFiles(version: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-released-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  cpSync(fileURLToPath(new URL(`../../fixtures/app-files/${version}`, import.meta.url)), folder, { recursive: true })
  return folder
}
