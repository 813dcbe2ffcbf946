import type { Sentence } from '../../../src-renderer/common/monitoring/sentence.ts'
import type { WorkbenchInProcess } from './workbench-in-process.ts'

/** For `expect.poll`: each sentence takes several calls, and the sampler has news once a second. */
export const slowPolling = { interval: 200 }

const inFull = (sentence: Sentence | undefined): string => `${sentence?.main} ${sentence?.rest}`.trim()

/** What the page of a group says. */
export async function readGroupVerdict({ call, connection }: WorkbenchInProcess, group: string): Promise<string> {
  const verdict = (await call('findings.group', { connection, group }))?.verdict
  return `${verdict?.main} ${verdict?.rest}`.trim()
}

/** What the page of a topic says. */
export const readTopicVerdict = async ({ call, connection }: WorkbenchInProcess, topic: string): Promise<string> =>
  inFull((await call('findings.topic', { connection, topic })).verdict ?? undefined)

/** What the Overview says. */
export async function readClusterVerdict({ stream, connection }: WorkbenchInProcess): Promise<string> {
  for await (const { verdict } of stream('findings.watch', { connection }, new AbortController().signal))
    return inFull(verdict ?? undefined)
  return ''
}
