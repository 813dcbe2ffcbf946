import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

export interface Example {
  /** Such as `client-10`: the page and the line where the example begins. */
  readonly name: string
  readonly code: string
}

/** The examples in one language on one page, such as `testing-jvm`. */
export const findPageExamples = (checkout: string, page: string, language: string): readonly Example[] =>
  examplesIn(checkout, language).filter(({ name }) => name.replace(/-\d+$/, '') === page)

/** The README and the pages in `docs`, relative to the checkout. */
export function listPages(checkout: string): string[] {
  const docs = readdirSync(join(checkout, 'docs'), { recursive: true, encoding: 'utf8' }).sort()
  return ['README.md', ...docs.map(name => join('docs', name))].filter(page => page.endsWith('.md'))
}

/** All examples in one language in the manual of a checkout, in the order of the pages. */
export function examplesIn(checkout: string, language: string): readonly Example[] {
  return listPages(checkout).flatMap(page => {
    const text = readFileSync(join(checkout, page), 'utf8')
    const blocks = text.matchAll(new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'gm'))
    return [...blocks].map(({ index, 1: code = '' }) => ({
      name: `${basename(page, '.md').toLowerCase()}-${text.slice(0, index).split('\n').length}`,
      code,
    }))
  })
}
