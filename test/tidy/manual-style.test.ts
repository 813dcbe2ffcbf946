import { expect, it } from 'vitest'
import { pagesWithExamples, readCodeBlocks } from '../helpers/project/shell-examples.ts'

it('every shell example is fenced as sh, so that the examples suite finds it', () => {
  const command = /^(?:\$ )?(?:brokerbench|curl|docker|kcat|node|npm|npx) /m
  const missed = pagesWithExamples.flatMap(page =>
    readCodeBlocks(page)
      .filter(({ language, code }) => ['', 'bash', 'shell', 'console'].includes(language) && command.test(code))
      .map(({ line }) => `${page}:${line}`),
  )
  expect(missed).toEqual([])
})
