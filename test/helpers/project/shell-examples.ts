import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from '../app/serve-process.ts'

export interface CodeBlock {
  readonly line: number
  readonly language: string
  readonly code: string
}

const listPages = (folder: string): string[] =>
  readdirSync(join(projectFolder, folder), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.md'))
    .map(name => `${folder}/${name.replaceAll('\\', '/')}`)

export const pagesWithExamples: readonly string[] = [
  'README.md',
  'docs/getting-started/tutorial.md',
  ...listPages('docs/guides').sort(),
]

const readPage = (page: string): string => readFileSync(join(projectFolder, page), 'utf8')

export function readCodeBlocks(page: string): CodeBlock[] {
  const text = readPage(page)
  const blocks = text.matchAll(/^(?<indent> *)```(?<language>\S*)\n(?<code>[\s\S]*?)^\k<indent>```$/gm)
  return [...blocks].map(({ index, groups = {} }) => ({
    line: text.slice(0, index).split('\n').length,
    language: groups['language'] ?? '',
    code: (groups['code'] ?? '').replaceAll(new RegExp(`^${groups['indent']}`, 'gm'), ''),
  }))
}

/** A block that needs an outside service or a file of the reader's says so in its first line. */
export const isRunnable = ({ language, code }: CodeBlock): boolean => language === 'sh' && !code.startsWith('# Needs ')

/** A reader only starts the shop if the page has mentioned it by its last example. */
export function needsSampleShop(page: string): boolean {
  const lastLine = readCodeBlocks(page).findLast(isRunnable)?.line ?? 0
  const lines = readPage(page).split('\n').slice(0, lastLine)
  return lines.some(line => line.includes('sample shop'))
}

/** Such a command runs until it is stopped. */
export const startsServer = ({ code }: Pick<CodeBlock, 'code'>): boolean =>
  /^(?:npx )?brokerbench (?:serve|open|proxy)\b/m.test(code)
