import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { examplesIn, type Example } from '../helpers/project/documentation.ts'
import { findChangedExamples, readDocumentedExamples } from '../helpers/releases/documented.ts'
import type { UserProject } from './user-project.ts'

/** What examples take from the text around them. */
const surroundings = `import type { Consumer, Producer } from 'brokerbench/client'
declare global {
  const producer: Producer
  const consumer: Consumer
  const orders: readonly { id: string }[]
}
`

/** An example, and where it is compiled, without the ending. */
export interface Script extends Example {
  readonly path: string
}

const scriptsOf = (owner: string, examples: readonly Example[]): Script[] =>
  examples.map(example => ({ ...example, path: `scripts/${owner}/${example.name}` }))

export const todaysScripts = (): Script[] => scriptsOf('today', examplesIn(projectFolder, 'ts'))

/** The examples of the latest release that today's manual lacks. */
export const releasedScripts = (): Script[] =>
  scriptsOf('released', findChangedExamples(readDocumentedExamples().ts, todaysScripts()))

/** Checks the scripts and the other files in one run. Returns the errors; each begins with its file. */
export const checkTypes = (project: UserProject, scripts: readonly Script[], others: readonly string[]): string[] =>
  compile(project, scripts, ['--noEmit', ...others])

/** Compiles the scripts to `.mjs` files in one run, without checking their types. */
export function transpile(project: UserProject, scripts: readonly Script[]): void {
  const errors = compile(project, scripts, ['--noCheck'])
  if (errors.length > 0) throw new Error(errors.join('\n'))
}

function compile(project: UserProject, scripts: readonly Script[], others: readonly string[]): string[] {
  project.write('scripts/surroundings.d.ts', surroundings)
  for (const { path, code } of scripts) project.write(`${path}.mts`, `${code}\nexport {}\n`)
  const compiler = join(projectFolder, 'node_modules', 'typescript', 'bin', 'tsc')
  const options = '--strict --noErrorTruncation --module nodenext --target es2022 --lib es2023,esnext.disposable --types node'
  const files = ['scripts/surroundings.d.ts', ...scripts.map(({ path }) => `${path}.mts`), ...others]
  const args = [compiler, ...options.split(' '), '--skipLibCheck', '--checkers', '1', '--pretty', 'false', ...files]
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { ...project.place, encoding: 'utf8' })
  const errors = stdout.split(/\n(?=\S)/).filter(error => error.trim() !== '')
  if (status !== 0 && errors.length === 0) throw new Error(`the compiler ended with ${status}: ${stderr}`)
  return errors
}
