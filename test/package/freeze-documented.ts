// Records the names and examples that a release has shown its users.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runnerImport } from 'vite'
import { examplesIn, findPageExamples, listPages } from '../helpers/project/documentation.ts'
import { projectFolder } from '../helpers/project/source-files.ts'
import { extractCode, type Fact, mentions, readPath } from '../helpers/releases/breaks.ts'
import { documentedFolder, type Examples, type FactKind } from '../helpers/releases/documented.ts'
import { readFiles } from '../helpers/releases/frozen.ts'
import { installWheel } from '../helpers/releases/installed-wheel.mjs'
import { readJvmApi } from '../helpers/releases/jvm-api.ts'
import { run } from '../helpers/releases/programs.ts'
import { isRequirement, readPythonApi } from '../helpers/releases/python-api.ts'
import { listTypeNames } from '../helpers/releases/type-names.ts'
import type * as sources from './release-sources.ts'

/** Replaces the documented folder. `checkout` has the built release. */
export async function freezeDocumented(checkout: string, version: string, work: string): Promise<void> {
  const userPages = listPages(checkout).filter(page => !/^docs.(internals|rules)/.test(page))
  const code = userPages.map(page => extractCode(readFileSync(join(checkout, page), 'utf8'))).join('\n')
  const isDocumented = (name: string) => mentions(code, name)
  const hasDocumentedName = (fact: Fact) => isDocumented(readPath(fact).at(-1) ?? '')
  const { commands, findingIds, faultErrors, toolInputs, shellPages } = await readSources(checkout)
  const pythonApi = await readPythonApi(installWheel(work, console.log, checkout))
  const facts: Record<FactKind, readonly Fact[]> = {
    commands,
    'finding-ids': findingIds,
    'fault-errors': faultErrors,
    types: listTypeNames(checkout, isDocumented),
    python: pythonApi.filter(fact => hasDocumentedName(fact) || isRequirement(fact)),
    jvm: (await readJvmApi(await buildJar(checkout, version, work))).filter(hasDocumentedName),
  }
  const testFiles = Object.entries(readFiles(join(checkout, 'test', 'package', 'examples')))
  const examples: Examples = {
    ts: examplesIn(checkout, 'ts'),
    testFiles: testFiles.map(([name, text]) => ({ name, code: text })),
    python: findPageExamples(checkout, 'testing-python', 'python'),
    java: findPageExamples(checkout, 'testing-jvm', 'java'),
    shell: shellPages,
  }

  rmSync(documentedFolder, { recursive: true, force: true })
  mkdirSync(documentedFolder)
  const write = (file: string, text: string) => writeFileSync(join(documentedFolder, file), `${text}\n`)
  for (const [kind, lines] of Object.entries(facts)) write(`${kind}.txt`, lines.join('\n'))
  write('mcp-tools.json', JSON.stringify(toolInputs, null, 1))
  write('examples.json', JSON.stringify(examples, null, 1))
  cpSync(join(checkout, 'docs', 'reference', 'openapi.yaml'), join(documentedFolder, 'openapi.yaml'))
}

/** Today's readers are copied into the checkout, so that they import the release's sources. */
async function readSources(checkout: string): Promise<typeof sources> {
  const entry = join('test', 'package', 'release-sources.ts')
  for (const path of [entry, join('test', 'helpers')])
    cpSync(join(projectFolder, path), join(checkout, path), { recursive: true })
  return (await runnerImport<typeof sources>(join(checkout, entry), { root: checkout, configFile: false, logLevel: 'error' }))
    .module
}

async function buildJar(checkout: string, version: string, work: string): Promise<string> {
  await run(process.execPath, [join(checkout, 'packaging', 'jvm', 'build.mjs'), '--out', work], { timeout: 0 })
  return join(work, 'maven', 'org', 'brokerbench', 'brokerbench-junit', version, `brokerbench-junit-${version}.jar`)
}
