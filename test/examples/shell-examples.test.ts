import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { startExampleApp, type ExampleApp } from './example-app.ts'
import {
  isRunnable,
  needsSampleShop,
  pagesWithExamples,
  readCodeBlocks,
  startsServer,
} from '../helpers/project/shell-examples.ts'
import { createExampleError, isRetired } from '../helpers/releases/breaks.ts'
import { findChangedExamples, readDocumentedExamples } from '../helpers/releases/documented.ts'

const pages = pagesWithExamples.filter(page => readCodeBlocks(page).some(isRunnable))

/** Starting the shop takes longer than most examples do, so the pages that cannot change the cluster share one. */
function onlyReadsShop(page: string): boolean {
  const script = readCodeBlocks(page)
    .filter(isRunnable)
    .map(({ code }) => code)
    .join('')
  const mayWrite = /\b(?:kcat|curl|brokerbench (?!(?:browse|explain|lag|mask|open|slice .*--out)\s))/
  return needsSampleShop(page) && !mayWrite.test(script)
}

async function expectExamplesToSucceed(app: ExampleApp, page: string): Promise<void> {
  const shell = app.openShell()
  for (const block of readCodeBlocks(page).filter(isRunnable))
    await expect(shell.run(block.code, { untilOutput: startsServer(block) }), `line ${block.line}`).resolves.toBeTypeOf('string')
}

describe('with a shared sample shop', () => {
  let app: ExampleApp
  beforeAll(async () => {
    app = await startExampleApp({ withShop: true })
    return app.stop
  })

  it.each(pages.filter(onlyReadsShop))('the shell examples of %s succeed', page => expectExamplesToSucceed(app, page))
})

it.each(pages.filter(page => !onlyReadsShop(page)))('the shell examples of %s succeed', async page => {
  const app = await startExampleApp({ withShop: needsSampleShop(page) })
  onTestFinished(app.stop)
  await expectExamplesToSucceed(app, page)
})

const todaysBlocks = pages.flatMap(page => readCodeBlocks(page).filter(isRunnable))
const changedPages = readDocumentedExamples().shell.filter(
  ({ examples }) => findChangedExamples(examples, todaysBlocks).length > 0,
)

it.for(changedPages)('the shell examples that the latest release had in $page succeed', async ({ withShop, examples }) => {
  const app = await startExampleApp({ withShop })
  onTestFinished(app.stop)
  const shell = app.openShell()
  for (const example of examples.filter(({ name }) => !isRetired(name)))
    await shell.run(example.code, { untilOutput: startsServer(example) }).catch((error: unknown) => {
      throw createExampleError([example.name], error)
    })
})

it('an example fails if one of its commands fails or finds nothing', async () => {
  const app = await startExampleApp({ withShop: false })
  onTestFinished(app.stop)
  const shell = app.openShell()
  const script = 'brokerbench topics --bootstrap-server localhost:9092 --describe --topic missing\necho done'
  await expect(shell.run(script, { untilOutput: false })).rejects.toThrow('status 1')
  const unmatchedFault = 'brokerbench faults add --client nobody --delay 1ms'
  await expect(shell.run(unmatchedFault, { untilOutput: false })).rejects.toThrow(/^No known client:/)
})
