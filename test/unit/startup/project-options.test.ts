import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { resolveProject } from '../../../src-main/startup/project-options.ts'

it.for([
  { declared: 1, stored: 3, expected: 3 },
  { declared: 3, stored: 1, expected: 3 },
])('a file with $declared brokers and data with $stored resolve to $expected', async ({ declared, stored, expected }) => {
  const folder = mkdtempSync(join(tmpdir(), 'project-options-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'brokerbench.yaml')
  writeFileSync(file, `format: 5\ncluster: {brokers: ${declared}}\n`)
  const cluster = { version: 1, clusterId: 'MkU3OEVBNTcwNTJENDM2Qg', brokers: stored, ports: [], overrides: {} }
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify(cluster))
  const { brokers } = await resolveProject({ file, dataDirectory: folder, brokers: undefined, overrides: {} })
  expect(brokers).toBe(expected)
})
