import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { prepareContents } from '../../../src-main/startup/contents/prepare-contents.ts'
import { readProject } from '../../../src-main/settings/project/read-project.ts'

export const orderSchema = (...fields: object[]): string =>
  JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'string' }, ...fields] }, null, 2)

/** Writes a project to a new folder. `lines` start at line 2 of its file. */
export async function prepareProject(lines: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'contents-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const all = { 'order.avsc': orderSchema(), ...files, 'brokerbench.yaml': ['format: 5', ...lines].join('\n') }
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text)
  const { description } = readProject(folder)
  return await prepareContents(description, { ...description, brokers: 1 })
}
