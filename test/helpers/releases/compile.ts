import { mkdirSync, readFileSync } from 'node:fs'
import { spawnSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { projectFolder } from '../app/serve-process.ts'
import { examplesIn, type Example } from '../project/documentation.ts'
import { run } from './programs.ts'
import type { UserProject } from './user-project.ts'
import { readFiles, releases, type Release } from './frozen.ts'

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

/** The examples of today's manual, and those of all releases. */
export const allScripts = (): Script[] => [
  ...scriptsOf('today', examplesIn(projectFolder, 'ts')),
  ...releases().flatMap(({ name, examples }) => scriptsOf(name, examples)),
]

/** The files of the suites that pass on a release, with the helpers that they import. */
export const suiteScripts = ({ name, folder }: Release): Script[] =>
  Object.entries(readFiles(join(folder, 'suites'))).map(([file, code]) => ({
    name: file,
    code,
    path: `scripts/${name}/suites/${file.replace(/\.mts$/, '')}`,
  }))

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

/**
 * Changes that the manual names under Update. A batch can now be closed `alongside` another one, which a program that listens to the
 * events of a producer may not expect.
 */
const announced: Readonly<Record<string, Readonly<Record<string, string>>>> = { b7209768: { Producer: "'observe'" } }

/** A method is compared once as it is, with all its overloads, and once as a function, whose parameters TypeScript checks strictly. */
const comparisons = `
type Strict<T> = T extends (...args: infer A) => infer R ? (...args: A) => R : T
type Broken<Old, New> = {
  [K in keyof Old]-?: K extends keyof New ? ([New[K], Strict<New[K]>] extends [Old[K], Strict<Old[K]>] ? never : K) : K
}[keyof Old]
type Lost<Old, New> = Exclude<keyof Old, keyof New>
declare function none<T extends never>(): void
`

/**
 * Writes programs that compile only if everything that a release exported is still there and can take the place of the old. Returns
 * their paths.
 */
export async function writeTypeChecks(project: UserProject, { name, folder, types }: Release): Promise<string[]> {
  const old = join(project.folder, 'scripts', name, 'old')
  mkdirSync(old, { recursive: true })
  if (Object.keys(types).length > 0) await run('tar', ['-xzf', 'types.tar.gz', '-C', old], { cwd: folder })
  return Object.entries(types).map(([entry, path], index) => {
    const imports = `import * as Old from './old/${path.replace('.d.ts', '.js')}'\nimport * as New from '${entry}'`
    const checks = checksOf(readDeclarations(join(old, path)), entry, announced[name] ?? {})
    const file = `scripts/${name}/types-${index}.mts`
    project.write(file, [imports, comparisons, ...checks].join('\n'))
    return file
  })
}

/** Reads a declaration file, with the text of the other file in place of each `export * from`. */
function readDeclarations(path: string): string {
  return readFileSync(path, 'utf8').replaceAll(/^export \* from '(.+)\.ts';$/gm, (_, target: string) =>
    readDeclarations(join(dirname(path), `${target}.d.ts`)),
  )
}

function checksOf(declarations: string, entry: string, excused: Readonly<Record<string, string>>): string[] {
  const listed = [...declarations.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, list = '']) => list.split(','))
  const declared = [...declarations.matchAll(/^export (?:declare )?(\w+) (\w+)(<?)/gm)]
  const names = [...listed.map(item => item.trim().split(' ').at(-1)), ...declared.map(([, , name]) => name)].filter(Boolean)
  const classes = declared.filter(([, kind]) => kind === 'class').map(([, , name = '']) => name)
  const plainTypes = declared.filter(([, kind, , generic]) => kind === 'interface' && generic === '').map(([, , name]) => name)
  const others = `Omit<typeof Old, ${[...classes.map(name => `'${name}'`), 'never'].join(' | ')}>`
  return [
    `export type { ${names.join(', ')} } from '${entry}'`,
    `none<Broken<${others}, typeof New>>()`,
    ...plainTypes.map(name => `none<Lost<Old.${name}, New.${name}>>()`),
    ...classes.flatMap(name => [
      `none<Exclude<Broken<Old.${name}, New.${name}>, ${excused[name] ?? 'never'}>>()`,
      `;(...[properties]: ConstructorParameters<typeof Old.${name}>) => new New.${name}(properties)`,
      `none<Lost<ConstructorParameters<typeof Old.${name}>[0], ConstructorParameters<typeof New.${name}>[0]>>()`,
    ]),
  ]
}
