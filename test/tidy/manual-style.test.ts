import { expect, it } from 'vitest'
import { pagesWithExamples, readCodeBlocks } from '../examples/shell-examples.ts'
import { sourceFiles } from './source-files.ts'

/** As `wc -w` counts them. */
const countWords = (text: string): number => text.match(/\S+/g)?.length ?? 0
const readPages = (path: string) => sourceFiles([path], /\.md$/)

it.for([
  ['docs/guides', 22_000],
  ['docs/reference', 13_000],
  ['docs/reference/performance.md', 1_500],
  ['docs/internals/architecture.md', 1_500],
  ['CHANGELOG.md', 1_500],
] as const)('%s has at most %d words', ([path, budget]) => {
  const texts = readPages(path).map(({ text }) => text)
  expect(countWords(texts.join('\n'))).toBeLessThanOrEqual(budget)
})

it('no guide has more than 1,500 words', () => {
  const tooLong = readPages('docs/guides').filter(({ text }) => countWords(text) > 1_500)
  expect(tooLong.map(({ path }) => path)).toEqual([])
})

it('every shell example is fenced as sh, so that the examples suite finds it', () => {
  const command = /^(?:\$ )?(?:brokerbench|curl|docker|kcat|node|npm|npx) /m
  const missed = pagesWithExamples.flatMap(page =>
    readCodeBlocks(page)
      .filter(({ language, code }) => ['', 'bash', 'shell', 'console'].includes(language) && command.test(code))
      .map(({ line }) => `${page}:${line}`),
  )
  expect(missed).toEqual([])
})
