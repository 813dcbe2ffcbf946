import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { PastLag } from '../../../src-main/contract/views/past-lag.ts'
import type { WorkbenchInProcess } from './workbench-in-process.ts'

/** What the chart shows once the rebuild has finished. */
export async function readPastLag(
  { stream, connection }: Pick<WorkbenchInProcess, 'stream' | 'connection'>,
  request: Omit<InputOf<'groups.watchPastLag'>, 'connection'>,
): Promise<PastLag> {
  for await (const past of stream('groups.watchPastLag', { connection, ...request }, new AbortController().signal))
    if (past.isDone) return past
  throw new Error('the rebuild did not finish')
}
