import {
  ArrowLeftRight,
  Check,
  CircleX,
  HardDrive,
  Lock,
  type LucideIcon,
  Pause,
  PowerOff,
  ShieldOff,
  Turtle,
  Unplug,
  Users,
  VolumeX,
  Zap,
} from 'lucide-react'
import { type ReactNode, useMemo } from 'react'
import type { FaultView } from '../../../src-main/contract/views/faults.ts'
import { useRates } from '../../bridge/use-rates.ts'
import { buildFlow, produceRate } from '../../charts/flow.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { useDiagnosisSelector } from '../../common/monitoring/diagnosis.ts'
import { endFault, isOn, outdatedAfterMs, timeLeft } from '../../common/faults/fault-state.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Section, Shelf } from '../../widgets/layout/layout.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { liveChartData } from '../../common/faults/fault-bands.ts'
import { FaultPanel, PanelList } from '../../common/faults/fault-chart.tsx'
import type { FaultStart } from './fault-dialog.tsx'
import { faultForms, type FormName, formsFor } from './fault-forms.ts'
import styles from './faults.module.css'
import { texts } from './texts.ts'

const words = texts.list
const endedMax = 3

interface LiveProps {
  readonly connection: string
  readonly faults: readonly FaultView[]
}

/** Charts the cluster's last few minutes, beside the injected faults that are active or have recently ended. */
export function LiveFaults({
  connection,
  faults,
  note,
  children,
}: LiveProps & { readonly note: ReactNode; readonly children: ReactNode }) {
  // The verdict is the diagnosis of the cluster in one sentence.
  const verdict = useDiagnosisSelector(connection, it => it?.verdict?.main ?? '')
  const isHealthy = useDiagnosisSelector(connection, it => it?.verdict?.tone === 'good')
  // For a cluster that is not our own, faults are injected by a proxy in front of it.
  const isProxied = useConnection(connection)?.kind === 'foreign'
  const samples = useRates(connection)
  // Use the raw produce rate, because a moving average would hide a short fault.
  const flow = useMemo(
    () => ({ ...buildFlow(samples), written: samples.map(it => ({ atMs: it.atMs, value: produceRate(it) })) }),
    [samples],
  )
  const nowMs = Math.max(useNow(1_000), samples.at(-1)?.atMs ?? 0)
  const activeFaults = faults.filter(isOn)
  const sampleAgeMs = nowMs - (samples.at(-1)?.atMs ?? 0)
  const describeEffect = (): string => {
    if (!isHealthy || activeFaults.length === 0) return verdict
    // A fault can delay sampling, so the cluster may only look healthy because the diagnosis predates the fault.
    if (sampleAgeMs > outdatedAfterMs) return texts.waiting
    if (activeFaults.some(matchesNoClient)) return texts.unmatched
    // The clients of a proxy may fail while nothing is wrong in the cluster.
    return isProxied ? texts.clusterIsUntouched : verdict
  }
  const endedFaults = faults.filter(fault => !isOn(fault)).sort((a, b) => (b.ended?.atMs ?? 0) - (a.ended?.atMs ?? 0))
  return (
    <>
      <StableHeight>
        <PageHead
          tone="muted"
          main={activeFaults.length === 0 ? texts.noneOn : texts.countOn(activeFaults.length)}
          rest={describeEffect()}
          note={note}
          isOneLine
        >
          {children}
        </PageHead>
      </StableHeight>
      <FaultPanel data={liveChartData(faults, flow, nowMs)}>
        <Section title={words.on}>
          {activeFaults.length === 0 ? (
            <p className="muted">{words.none}</p>
          ) : (
            <FaultRows connection={connection} faults={activeFaults} />
          )}
        </Section>
        {endedFaults.length > 0 && (
          <Section title={words.ended}>
            <FaultRows connection={connection} faults={endedFaults.slice(0, endedMax)} />
          </Section>
        )}
      </FaultPanel>
    </>
  )
}

/** A fault that targets a client or a group has a warning if no known client matches it. */
const matchesNoClient = ({ warning, fault }: FaultView): boolean =>
  warning !== undefined && (fault['client'] ?? fault['group']) !== undefined

/** Says how long a fault will last or how it ended. `hits` counts the affected requests, and is null for a continuous fault. */
function describeState({ hits, leftMs, ended }: Pick<FaultView, 'hits' | 'leftMs' | 'ended'>): string {
  if (hits === 0 && ended?.by === 'time') return words.expiredUnused
  const state = ended === null ? timeLeft(leftMs) : words.endings[ended.by]
  return hits === null ? state : `${state} · ${words.hits(hits)}`
}

const FaultRows = ({ connection, faults }: LiveProps) => (
  <PanelList>
    {faults.map(({ id, sentence, hits, leftMs, ended, warning }) => (
      <li key={id}>
        {ended === null ? <Zap className="warn" aria-hidden /> : <Check className="faint" aria-hidden />}
        <div>
          <b>{sentence}</b>
          <p className="muted">{describeState({ hits, leftMs, ended })}</p>
          {warning !== undefined && <p className="warn">{warning}</p>}
        </div>
        {ended === null && (
          <Button aria-label={words.endOne(sentence)} onClick={() => endFault(connection, id)}>
            {words.end}
          </Button>
        )}
      </li>
    ))}
  </PanelList>
)

/** The common faults, which get a tile. The dialog offers the others too. */
const icons: Readonly<Partial<Record<FormName, LucideIcon>>> = {
  delay: Turtle,
  error: CircleX,
  lostResponse: ArrowLeftRight,
  kill: PowerOff,
  pause: Pause,
  cut: Unplug,
  fullDisk: HardDrive,
  coordinator: Users,
  deny: Lock,
  expired: ShieldOff,
}
const proxyIcons: typeof icons = { ...icons, silent: VolumeX }

interface TilesProps {
  readonly isLocal: boolean
  readonly onOpen: (start: FaultStart) => void
}

/** Tiles that open the dialog for adding a fault. */
export function FaultTiles({ isLocal, onOpen }: TilesProps) {
  return (
    <Shelf>
      <Section title={texts.add.common}>
        <div className={styles.tiles}>
          {formsFor(isLocal).map(form => {
            const Icon = (isLocal ? icons : proxyIcons)[form]
            return (
              Icon && (
                <button key={form} type="button" onClick={() => onOpen({ form })}>
                  <Icon size={14} aria-hidden />
                  <b>{faultForms[form].title}</b> <span className="muted">{faultForms[form].hint}</span>
                </button>
              )
            )
          })}
        </div>
      </Section>
    </Shelf>
  )
}
