import { endWith, messageOf, printError } from '../../base/process-end.ts'
import { startTestCluster, type TestClusterOptions, type TestRuntime } from '../../library/test-cluster/test-cluster.ts'
import { formatReady } from './ready-line.ts'
import { watchParent } from './watch-parent.ts'

/**
 * `serve --ephemeral`: runs the cluster of `startCluster` as a process, for tests in other languages. It ends with a signal, with its
 * parent, or with the call `testCluster.stop`.
 */
export async function serveTestCluster(options: TestClusterOptions & { readonly readyJson: boolean }, runtime: TestRuntime) {
  const abandoned = new AbortController()
  const ending = endWith(async () => {
    abandoned.abort()
    await (await starting.catch(() => undefined))?.stop()
  })
  const exit = () => ending.end(0)
  watchParent(exit, process.stdin)
  const starting = startTestCluster(options, { ...runtime, signal: abandoned.signal, exit })
  try {
    const { app, host, server } = await starting
    const httpApi = await app.httpApi()
    if (httpApi === undefined) throw new Error('no port could be opened for the HTTP API')
    const ready = { app, server, httpApi, dataDirectory: host.shape.dataDirectory }
    if (!ending.isEnding) process.stdout.write(formatReady(ready, options.readyJson))
  } catch (error) {
    // Being stopped during the start is not an error.
    if (!ending.isEnding) printError(messageOf(error))
    ending.end(1)
  }
}
