import type { HttpApi } from '../../api/control/http-api.ts'
import { endWith, messageOf, printError } from '../../base/process/process-end.ts'
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../../library/test-cluster/test-cluster.ts'
import { UsageFailure } from '../shell/failure.ts'
import { parseServeOptions } from './program-options.ts'
import { formatReady } from './ready-line.ts'
import { watchParent } from './watch-parent.ts'

/**
 * `serve --ephemeral`: runs the cluster of `startCluster` as a process, for tests in other languages. It ends with a signal, with its
 * parent, or with the call `testCluster.stop`.
 */
export function serveTestCluster(mainFolder: string, args: readonly string[]): Promise<void> {
  return runTestCluster(mainFolder, exit => {
    const { hasRegistry, readyJson, ...options } = parseServeOptions(args)
    watchParent(exit, process.stdin)
    // Ctrl+C reaches the whole process group, and a JVM cannot start a child in another one. Its shutdown hooks still need the brokers.
    if (process.env['BROKERBENCH_IGNORE_SIGINT'] === '1') process.removeAllListeners('SIGINT').on('SIGINT', () => undefined)
    return {
      options: { ...options, hasRegistry: hasRegistry || undefined },
      formatReady: ({ app, host, server }, httpApi) =>
        formatReady({ app, server, httpApi, dataDirectory: host.shape.dataDirectory }, readyJson),
    }
  })
}

interface Launch {
  readonly options: TestClusterOptions
  formatReady(cluster: TestCluster, httpApi: HttpApi): string
}

/** Makes a test cluster the job of this process. If `prepare` or the start fails, it prints the reason and exits with status 1 or 2. */
export async function runTestCluster(mainFolder: string, prepare: (exit: () => void) => Launch): Promise<void> {
  const abandoned = new AbortController()
  let starting: Promise<TestCluster> | undefined
  const ending = endWith(async () => {
    abandoned.abort()
    await (await starting?.catch(() => undefined))?.stop()
  })
  const exit = () => ending.end(0)
  try {
    const launch = prepare(exit)
    starting = startTestCluster(launch.options, { mainFolder, signal: abandoned.signal, exit })
    const cluster = await starting
    const httpApi = await cluster.app.httpApi()
    if (httpApi === undefined) throw new Error(`the HTTP API cannot listen on port ${launch.options.httpApi?.port ?? 0}`)
    if (!ending.isEnding) process.stdout.write(launch.formatReady(cluster, httpApi))
  } catch (error) {
    // Being stopped during the start is not an error.
    if (!ending.isEnding) printError(messageOf(error))
    ending.end(error instanceof UsageFailure ? 2 : 1)
  }
}
