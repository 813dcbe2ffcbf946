// What the latest release has shown its users. Each freeze replaces it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Example } from '../project/documentation.ts'
import { projectFolder } from '../project/source-files.ts'
import { type Fact, isRetired } from './breaks.ts'

export const documentedFolder = join(projectFolder, 'test', 'fixtures', 'documented')

export type FactKind = 'commands' | 'finding-ids' | 'fault-errors' | 'types' | 'python' | 'jvm'

export interface ShellPage {
  readonly page: string
  readonly withShop: boolean
  /** They run in this order, in one folder. */
  readonly examples: readonly Example[]
}

export interface Examples {
  readonly ts: readonly Example[]
  /** The whole files that the manual offers to copy, with their file names. */
  readonly testFiles: readonly Example[]
  readonly python: readonly Example[]
  readonly java: readonly Example[]
  readonly shell: readonly ShellPage[]
}

export const readDocumented = (file: string): string => readFileSync(join(documentedFolder, file), 'utf8')

export const readDocumentedFacts = (kind: FactKind): Fact[] => readDocumented(`${kind}.txt`).trimEnd().split('\n')

export const readDocumentedExamples = (): Examples => JSON.parse(readDocumented('examples.json')) as Examples

/** Returns the released examples that need a run of their own: today's manual lacks them, and no upgrade step has retired them. */
export const findChangedExamples = (released: readonly Example[], today: readonly Pick<Example, 'code'>[]): Example[] =>
  released.filter(({ name, code }) => !today.some(it => it.code === code) && !isRetired(name))
