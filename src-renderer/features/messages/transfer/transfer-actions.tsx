import { useEffect } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import { toast } from '../../../widgets/toasts.ts'
import { useAction } from '../../../widgets/use-action.ts'
import { download } from '../../../common/carried-file.ts'
import { Button } from '../../../widgets/button.tsx'
import { canContinue, cancelTransfer, dismissTransfer } from './transfer-runs.ts'
import type { TransferRun } from './transfer-runs.ts'
import { texts } from './texts.ts'

const words = texts.transferState

/** For files in the exports folder. The user has put others where they should be. */
function DownloadButton({ path }: { readonly path: string }) {
  const { data } = useCall('app.info', undefined)
  const save = useAction(() => download(path))
  useEffect(() => {
    if (save.failure !== undefined) toast({ level: 'error', title: words.notDownloaded, detail: save.failure.message })
  }, [save.failure])
  if (data === undefined || data.dataDirectory === null || !path.startsWith(`${data.dataDirectory}/exports`)) return null
  return (
    <Button disabled={save.isRunning} onClick={() => void save.run()}>
      {words.download}
    </Button>
  )
}

export interface TransferActionsProps {
  readonly run: TransferRun
  /** Returns to the form. */
  readonly onAgain: () => void
  /** Continues an import or a copy that was interrupted. */
  readonly onContinue?: () => void
  readonly onClose: () => void
}

/** The buttons for a running or finished transfer. */
export function TransferActions({ run, onAgain, onContinue, onClose }: TransferActionsProps) {
  // The keys keep React from reusing a button. Otherwise a click could hit a submit button that has just replaced another one.
  switch (run.phase) {
    case 'running':
      return (
        <>
          <Button key="cancel" onClick={() => cancelTransfer(run.id)}>
            {words.cancel[run.request.kind]}
          </Button>
          <Button key="leave" onClick={onClose}>
            {words.background}
          </Button>
        </>
      )
    case 'done':
      return (
        <>
          {run.request.kind === 'export' && <DownloadButton key="download" path={run.progress?.path ?? ''} />}
          <Button key="done" tone="primary" onClick={onClose}>
            {words.close}
          </Button>
        </>
      )
    case 'cancelled':
    case 'failed':
      return (
        <>
          <Button
            key="again"
            onClick={() => {
              dismissTransfer(run.id)
              onAgain()
            }}
          >
            {canContinue(run) ? words.startOver : words.change}
          </Button>
          <Button
            key="leave"
            onClick={() => {
              dismissTransfer(run.id)
              onClose()
            }}
          >
            {words.discard}
          </Button>
          {onContinue !== undefined && canContinue(run) && (
            <Button key="continue" tone="primary" onClick={onContinue}>
              {words.continue[run.request.kind === 'copy' ? 'copy' : 'import']}
            </Button>
          )}
        </>
      )
  }
}
