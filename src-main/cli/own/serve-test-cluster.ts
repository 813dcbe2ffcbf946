import { endWith, messageOf, printError } from '../../base/process-end.ts'
import { startTestCluster, type TestCluster } from '../../library/test-cluster/test-cluster.ts'
import { UsageFailure } from '../shell/failure.ts'
import { parseServeOptions } from './program-options.ts'
import { formatReady } from './ready-line.ts'
import { watchParent } from './watch-parent.ts'

/**
 * `serve --ephemeral`: runs the cluster of `startCluster` as a process, for tests in other languages. It ends with a signal, with its
 * parent, or with the call `testCluster.stop`.
 */
export async function serveTestCluster(mainFolder: string, args: readonly string[]): Promise<void> {
  const abandoned = new AbortController()
  let starting: Promise<TestCluster> | undefined
  const ending = endWith(async () => {
    abandoned.abort()
    await (await starting?.catch(() => undefined))?.stop()
  })
  const exit = () => ending.end(0)
  try {
    const { hasRegistry, readyJson, ...options } = parseServeOptions(args)
    watchParent(exit, process.stdin)
    starting = startTestCluster(
      { ...options, hasRegistry: hasRegistry || undefined },
      { mainFolder, signal: abandoned.signal, exit },
    )
    const { app, host, server } = await starting
    const httpApi = await app.httpApi()
    if (httpApi === undefined) throw new Error('no port could be opened for the HTTP API')
    if (!ending.isEnding)
      process.stdout.write(formatReady({ app, server, httpApi, dataDirectory: host.shape.dataDirectory }, readyJson))
  } catch (error) {
    // Being stopped during the start is not an error.
    if (!ending.isEnding) printError(messageOf(error))
    ending.end(error instanceof UsageFailure ? 2 : 1)
  }
}
