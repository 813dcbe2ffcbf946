import { expect, test as base } from '@playwright/test'
import type { OpenedWindow } from '../../../src-main/contract/calls/workspace.ts'
import type { ConnectionView, Preferences } from '../../../src-main/contract/views/app.ts'
import { removeDataFolder, type ServeProcess, startServe } from './serve-process.ts'
import { connectWorkbench } from './workbench-call.ts'

/**
 * For clusters whose brokers stay up. On a busy machine they would otherwise report that they cannot reach each other, and these messages
 * would cover buttons.
 */
export const longBrokerTimeouts = ['broker.session.timeout.ms=60000', 'controller.quorum.request.timeout.ms=20000'].flatMap(
  property => ['--override', property],
)

/** Keeps retention from deleting records during a test of its forecast. */
const noRetentionChecks = ['--override', 'log.initial.task.delay.ms=86400000']

/** The cluster of the spec file that is running. Playwright has no fixture scope for a file, so the worker keeps it. */
class FileCluster {
  #running: { readonly file: string; readonly serve: ServeProcess } | undefined

  async open(file: string, brokers: number): Promise<ServeProcess> {
    if (this.#running?.file === file) {
      await forgetTabs(this.#running.serve)
      return this.#running.serve
    }
    await this.close()
    const serve = await startServe({ args: ['--brokers', String(brokers), ...longBrokerTimeouts, ...noRetentionChecks] })
    this.#running = { file, serve }
    return serve
  }

  async close(): Promise<void> {
    if (this.#running === undefined) return
    const { file, serve } = this.#running
    this.#running = undefined
    const status = await serve.stop()
    removeDataFolder(serve.dataFolder)
    expect(status, `the exit status of the cluster of ${file}`).toBe(0)
  }
}

/**
 * `serve` is a new cluster with new settings for each spec file, shared by the tests of that file. It has one broker, unless the file asks
 * for more at its top with `test.use({ brokers: 3 })`.
 */
export const test = base.extend<{ brokers: number; serve: ServeProcess }, { fileCluster: FileCluster }>({
  brokers: [1, { option: true }],
  fileCluster: [
    // oxlint-disable-next-line no-empty-pattern -- Playwright reads the fixtures wanted from the pattern
    async ({}, use) => {
      const cluster = new FileCluster()
      await use(cluster)
      await cluster.close()
    },
    { scope: 'worker', timeout: 90_000 },
  ],
  serve: async ({ fileCluster, brokers }, use, { file }) => await use(await fileCluster.open(file, brokers)),
})

/** Empties the windows of all pages that have closed, because the next page would continue one of them. */
export async function forgetTabs(serve: ServeProcess): Promise<void> {
  const workbench = await connectWorkbench(serve.workbench)
  try {
    for (;;) {
      const { text } = (await workbench.call('workspace.open', { window: 'recent' })) as OpenedWindow
      if (!text?.includes('activeId')) return
      await workbench.call('workspace.save', { text: null })
    }
  } finally {
    workbench.close()
  }
}

/** Removes the tabs, preferences and connections that an earlier test of the same file has left. */
export async function forgetSettings(serve: ServeProcess): Promise<void> {
  await forgetTabs(serve)
  const workbench = await connectWorkbench(serve.workbench)
  try {
    const { window } = (await workbench.call('settings.read')) as Preferences
    const forgotten = Object.fromEntries(Object.keys(window).map(key => [key, null]))
    const usual = { theme: 'system', density: 'compact', timeZone: 'system', schemaFolder: null }
    await workbench.call('settings.write', { ...usual, window: forgotten })
    const connections = (await workbench.first('connections.watch')) as readonly ConnectionView[]
    for (const { id } of connections.filter(it => it.kind === 'foreign'))
      await workbench.call('connections.remove', { connection: id })
  } finally {
    workbench.close()
  }
}
