import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { printError, messageOf } from '../base/process/process-end.ts'
import { decodeText } from '../shared/text/decode-text.ts'
import { didYouMean } from '../base/yaml/yaml-fields.ts'
import { shippedViews } from '../chaos/scenarios/local-scenarios.ts'
import { readScenario, scenarioBytesMax } from '../chaos/scenarios/read-scenario.ts'
import { junitOf } from '../chaos/scenarios/junit.ts'
import { renameInScenario } from '../chaos/scenarios/rename.ts'
import { markdownOf, markdownOfSuite, toOneLine } from '../chaos/scenarios/report.ts'
import { shippedScenarios } from '../chaos/scenarios/shipped.ts'
import { parseScenarioOptions, type ScenarioOptions } from '../cli/own/program-options.ts'
import type { RenamableScenario } from '../chaos/scenarios/baseline/run-with-baseline.ts'

/** `brokerbench scenario`: runs a scenario on a temporary cluster, with the application that it starts. */
const statuses = { met: 0, missed: 1, unknown: 2 }

for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
// Node's default exit status would be mistaken for a failed expectation.
process.on('uncaughtException', error => {
  printError(`internal error: ${error.stack ?? error.message}`)
  process.exit(statuses.unknown)
})
try {
  process.exit(await run(parseScenarioOptions(process.argv.slice(2))))
} catch (error) {
  printError(messageOf(error))
  process.exit(statuses.unknown)
}

function print(text: string): Promise<0> {
  return new Promise(resolve => process.stdout.write(text, () => resolve(0)))
}

async function run(options: ScenarioOptions): Promise<number> {
  const { action, file, reportFile, junitFile } = options
  if (action === 'list')
    return await print(
      shippedViews()
        .map(it => `${it.name.padEnd(28)}${it.guarantee.padEnd(16)}${it.title}\n`)
        .join(''),
    )
  // A file named "all" keeps its meaning.
  const isSuite = file === 'all' && statSync(file, { throwIfNoEntry: false })?.isFile() !== true
  const sources = (isSuite ? shippedViews() : [textOf(file)]).map(it => ({
    ...it,
    text: renameInScenario(it.text, options.names),
  }))
  if (action === 'print') return await print(sources.map(it => it.text).join('---\n'))
  // A single scenario has a default of its own.
  const guarantee = options.guarantee ?? (isSuite ? 'at-least-once' : undefined)
  const scenarios = sources.flatMap(it => parse(it, { ...options, guarantee }) ?? [])
  if (scenarios.length < sources.length) return statuses.unknown
  if (action === 'check') return await print(scenarios.map(it => `"${toOneLine(it.scenario.title)}" is valid.\n`).join(''))
  for (const output of [reportFile, junitFile]) if (output !== undefined) checkWritable(output)
  const { runScenarios } = await import('../cli/own/scenario-cluster.ts')
  const suite = await runScenarios(import.meta.dirname, scenarios, options)
  const single = isSuite ? undefined : suite.scenarios[0]
  const markdown = single === undefined ? markdownOfSuite(suite) : markdownOf(single)
  await print(options.isJson ? `${JSON.stringify(single ?? suite)}\n` : markdown)
  if (reportFile !== undefined) writeFileSync(reportFile, markdown)
  if (junitFile !== undefined) writeFileSync(junitFile, junitOf(suite))
  return statuses[suite.outcome]
}

/** Prints the errors of an invalid scenario. */
function parse(
  { name, text }: ReturnType<typeof textOf>,
  { file, guarantee, link }: ScenarioOptions,
): RenamableScenario | undefined {
  const { scenario, problems, warnings = [] } = readScenario(text, basename(file), guarantee)
  for (const { line, message } of problems) printError(`${name ?? file}:${line}: ${toOneLine(message)}`)
  for (const { line, message } of warnings) printError(`${name ?? file}:${line}: warning: ${toOneLine(message)}`)
  for (const { warning } of scenario?.faults ?? []) if (warning !== undefined) printError(`${name ?? file}: warning: ${warning}`)
  if (scenario === undefined) return undefined
  const withOutput = (output: string | undefined) => {
    const renamed = readScenario(
      renameInScenario(text, { input: undefined, output, group: undefined }),
      basename(file),
      guarantee,
    )
    return { ...(renamed.scenario ?? scenario), link: link ?? scenario.link }
  }
  return { name, scenario: withOutput(undefined), withOutput }
}

/** A file takes precedence over a shipped scenario of the same name. */
function textOf(file: string): { readonly name: string | null; readonly text: string } {
  const stats = statSync(file, { throwIfNoEntry: false })
  if (stats === undefined || stats.isDirectory()) {
    const text = shippedScenarios.get(file)
    if (text !== undefined) return { name: file, text }
    throw new Error(`${file} is neither a file nor a scenario of --list.${didYouMean(file, [...shippedScenarios.keys()])}`)
  }
  try {
    if (stats.size > scenarioBytesMax) throw new Error('it is too large for a scenario')
    return { name: null, text: decodeText(readFileSync(file)).text }
  } catch (error) {
    throw new Error(`${file}: ${messageOf(error)}`, { cause: error })
  }
}

/** Fails before the run instead of after it. */
function checkWritable(file: string): void {
  try {
    if (existsSync(file) && statSync(file).isDirectory()) throw new Error('it is a folder')
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK)
  } catch (error) {
    throw new Error(`the report cannot be written to ${file}: ${messageOf(error)}`, { cause: error })
  }
}
