// The names that the latest release has documented stay, unless an upgrade step mentions them. The suites `python` and `jvm` check theirs.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder } from '../../helpers/project/source-files.ts'
import { findLostFacts, readPath, requireUpgradeSteps } from '../../helpers/releases/breaks.ts'
import { listCommands, listFaultErrors, listFindingIds, listToolInputs } from '../../helpers/releases/current-names.ts'
import { readDocumented, readDocumentedFacts } from '../../helpers/releases/documented.ts'
import { findHttpBreaks } from '../../helpers/releases/http-breaks.ts'
import { type JsonSchema, narrowings } from '../../helpers/releases/narrowed-inputs.ts'
import { listTypeNames } from '../../helpers/releases/type-names.ts'

function listDocumentedTypes() {
  const names = new Set(readDocumentedFacts('types').flatMap(readPath))
  return listTypeNames(projectFolder, name => names.has(name))
}

it.for([
  ['commands', listCommands],
  ['finding-ids', listFindingIds],
  ['fault-errors', listFaultErrors],
  ['types', listDocumentedTypes],
] as const)('keeps the documented %s', async ([kind, list]) => {
  const documented = readDocumentedFacts(kind)
  expect(documented.length).toBeGreaterThan(50)
  const current = await list()
  requireUpgradeSteps(findLostFacts(documented, current), current.join('\n'))
})

it('keeps the MCP tools, with their inputs and defaults', () => {
  const documented = Object.entries(JSON.parse(readDocumented('mcp-tools.json')) as Record<string, JsonSchema>)
  expect(documented).not.toEqual([])
  const current = listToolInputs()
  const breaks = documented.flatMap(([name, input]) => narrowings(input, current[name], [name]))
  requireUpgradeSteps(breaks, JSON.stringify(current))
})

// Another test keeps this file current.
it('keeps the HTTP calls, with their inputs, results and error statuses', () => {
  const current = readFileSync(join(projectFolder, 'docs', 'reference', 'openapi.yaml'), 'utf8')
  requireUpgradeSteps(findHttpBreaks(readDocumented('openapi.yaml'), current), current)
})
