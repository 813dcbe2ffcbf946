import { useCallback, useEffect, useRef, useState } from 'react'
import type { BrokerView, ClusterOverview, RateSample } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { parseThrottle } from '../../common/configs/typed-setting.ts'
import { openWithAction, usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { localOverview } from './broker-actions.ts'
import type { BrokerRow } from './broker-rows.ts'
import { Brokers } from './brokers.tsx'
import {
  retireFraction,
  listRetireSteps,
  describeRetireProgress,
  retire,
  useRetirements,
  type Retirement,
} from './retirements.ts'
import { texts } from './broker-texts.ts'
import styles from './overview.module.css'

const words = texts.members

export interface LocalBrokersProps {
  readonly rows: readonly BrokerRow[]
  readonly samples: readonly RateSample[]
  readonly local: LocalClusterView
  readonly overview: ClusterOverview | undefined
  readonly highlighted: number | undefined
}

type RequestedAction = { readonly action: 'retire' | 'empty'; readonly brokerId: number }

/** Shows the local cluster's brokers, with actions to add one, retire one, or empty its disk. */
export function LocalBrokers({ rows, samples, local, overview, highlighted }: LocalBrokersProps) {
  const [requested, setRequested] = useState<RequestedAction | null>(null)
  usePageAction(localOverview, 'retire-broker', id => setRequested({ action: 'retire', brokerId: Number(id) }))
  usePageAction(localOverview, 'empty-broker', id => setRequested({ action: 'empty', brokerId: Number(id) }))
  const retirements = useRetirements()
  const moreActions = useCallback(
    (row: BrokerRow): readonly MenuEntry[] => {
      const { brokerId } = row
      const isVoter = row.local?.isVoter === true ? words.voterStays : undefined
      return [
        {
          label: words.addFault,
          hint: words.addFaultHint,
          run: () => openWithAction({ kind: 'faults', connection: localOverview.connection }, 'add-fault', String(brokerId)),
        },
        { kind: 'separator' },
        {
          label: retirements[brokerId] === undefined ? words.retire : words.retiring,
          hint: words.retireHint,
          disabledReason: isVoter,
          run: () => setRequested({ action: 'retire', brokerId }),
        },
        {
          label: words.empty,
          hint: words.emptyHint,
          tone: 'danger',
          run: () => setRequested({ action: 'empty', brokerId }),
        },
      ]
    },
    [retirements],
  )
  const broker = overview?.brokers.find(one => one.brokerId === requested?.brokerId)
  const close = () => setRequested(null)
  return (
    <>
      <Brokers
        rows={rows}
        samples={samples}
        highlighted={highlighted}
        moreActions={moreActions}
        aside={<AddBroker disabledReason={local.state === 'running' ? undefined : words.clusterIs(local.state)} />}
      />
      {requested?.action === 'retire' && <RetireDialog brokerId={requested.brokerId} broker={broker} onClose={close} />}
      {requested?.action === 'empty' && <EmptyDiskDialog brokerId={requested.brokerId} broker={broker} onClose={close} />}
    </>
  )
}

function AddBroker({ disabledReason }: { readonly disabledReason: string | undefined }) {
  const [isAdding, setAdding] = useState(false)
  const add = async () => {
    setAdding(true)
    try {
      const { brokerId, host, port } = await bridge.call('local.addBroker', {})
      toast({ level: 'info', title: words.added(brokerId, `${host}:${port}`), detail: words.addedDetail })
    } catch (error) {
      const { message, hint } = failureOf(error)
      toast({ level: 'error', title: words.notAdded(message), detail: hint ?? '' })
    } finally {
      setAdding(false)
    }
  }
  usePageAction(localOverview, 'add-broker', () => void add())
  return (
    <Button disabled={isAdding} disabledReason={disabledReason} onClick={() => void add()}>
      {isAdding ? words.adding : words.add}
    </Button>
  )
}

interface MemberDialogProps {
  readonly brokerId: number
  readonly broker: BrokerView | undefined
  readonly onClose: () => void
}

/** Explains what retiring a broker does, prompts for a throttle, and then shows the progress. */
function RetireDialog({ brokerId, broker, onClose }: MemberDialogProps) {
  const [throttleText, setThrottle] = useState('')
  const retirement = useRetirements(state => state[brokerId])
  const isRunning = retirement?.isRunning === true
  const hasRun = useRef(false)
  // Close once the retirement has finished or been cancelled. A toast reports which.
  useEffect(() => {
    if (isRunning) hasRun.current = true
    else if (hasRun.current && retirement === undefined) onClose()
  }, [isRunning, retirement, onClose])
  const { value: throttle, ambiguity } = parseThrottle(throttleText)
  const start = () => {
    if (throttle !== undefined && !isRunning) void retire(brokerId, throttle)
  }
  return (
    <Dialog
      title={words.retireTitle(brokerId)}
      isOpen
      onClose={onClose}
      onSubmit={start}
      note={retirement?.failure !== undefined && <FailureText failure={retirement.failure} />}
      actions={
        isRunning ? (
          <>
            <Button disabled={!canCancel(retirement)} onClick={retirement.cancel}>
              {words.cancelRetirement}
            </Button>
            <Button onClick={onClose}>{words.inBackground}</Button>
          </>
        ) : (
          <>
            <Button onClick={onClose}>Cancel</Button>
            <Button tone="danger" submits>
              {words.retireTitle(brokerId)}
            </Button>
          </>
        )
      }
    >
      {isRunning ? (
        <RetireState retirement={retirement} />
      ) : (
        <>
          <ol className={styles.steps}>
            {listRetireSteps(broker).map(step => (
              <li key={step}>{step}</li>
            ))}
          </ol>
          <TextField
            label={words.throttle}
            value={throttleText}
            onChange={setThrottle}
            placeholder={words.throttlePlaceholder}
            hint={words.throttleHint}
            error={throttle === undefined ? (ambiguity ?? words.throttleError) : undefined}
          />
        </>
      )}
    </Dialog>
  )
}

/** A retirement can be cancelled only until its replicas have been moved. */
const canCancel = ({ progress }: Retirement): boolean => progress.phase === 'planning' || progress.phase === 'moving'

function RetireState({ retirement: { progress } }: { readonly retirement: Retirement }) {
  const fraction = retireFraction(progress)
  return (
    <div className={styles.retiring} role="status">
      <span>{describeRetireProgress(progress)}</span>
      <progress aria-label={words.retired} max={1} {...(fraction === null ? {} : { value: fraction })} />
    </div>
  )
}

/** Deletes a broker's data, as if its disk had been replaced. */
function EmptyDiskDialog({ brokerId, broker, onClose }: MemberDialogProps) {
  const held = broker === undefined ? words.itsReplicas : words.replicasOf(broker.replicaCount, broker.logBytes)
  const empty = async () => {
    await bridge.call('local.emptyBroker', { brokerId })
    toast({ level: 'info', title: words.emptied(brokerId), detail: words.emptiedDetail })
  }
  return (
    <ConfirmDialog title={words.emptyTitle(brokerId)} isOpen onClose={onClose} action={words.emptyAction(brokerId)} run={empty}>
      {words.emptyWhat(brokerId, held)}
    </ConfirmDialog>
  )
}
