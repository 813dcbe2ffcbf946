import { create } from 'zustand'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { startTask } from '../../tasks/tasks.ts'
import { toast } from '../../widgets/toasts.ts'
import { texts } from './texts.ts'

const words = texts.run

export interface SendingRun {
  readonly sent: number
  readonly total: number
  readonly stop: () => void
}

/** One for each topic at most. They go on while other pages are open. */
const useRuns = create<{ readonly runs: ReadonlyMap<string, SendingRun> }>(() => ({ runs: new Map() }))

export const useSendingRun = (connection: string, topic: string): SendingRun | undefined =>
  useRuns(({ runs }) => runs.get(`${connection} ${topic}`))

function setRun({ connection, topic }: InputOf<'deadLetters.send'>, run: SendingRun | undefined): void {
  const runs = new Map(useRuns.getState().runs)
  if (run === undefined) runs.delete(`${connection} ${topic}`)
  else runs.set(`${connection} ${topic}`, run)
  useRuns.setState({ runs })
}

/** Sends in the background. Rejects if it fails; every other end is told by a toast. */
export async function runSending(input: InputOf<'deadLetters.send'>, total: number): Promise<void> {
  const abort = new AbortController()
  const stop = () => abort.abort()
  const task = startTask(words.task(input.topic), stop)
  let sent = 0
  setRun(input, { sent, total, stop })
  try {
    for await (const progress of bridge.stream('deadLetters.send', input, abort.signal)) {
      sent = progress.sent
      setRun(input, { sent, total, stop })
      task.update(sent / total, words.progress(sent, total))
    }
    if (abort.signal.aborted) toast({ level: 'info', title: words.stopped, detail: words.seeList })
    else
      toast({
        level: 'info',
        title: words.done(sent),
        detail: sent < total ? words.missing(total - sent) : words.from(input.topic),
      })
  } finally {
    setRun(input, undefined)
    task.end()
  }
}

export function tellFailure(error: unknown): void {
  toast({ level: 'error', title: words.failed(failureOf(error).message), detail: failureOf(error).hint ?? words.seeList })
}
