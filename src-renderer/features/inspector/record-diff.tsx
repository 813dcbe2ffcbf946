import { useState, type ReactNode } from 'react'
import { X } from 'lucide-react'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { useCall } from '../../bridge/use-call.ts'
import { type RecordId, clearComparePair, useComparePair } from '../../common/records/compare-pair.ts'
import { useDecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { DiffView } from '../../editor/diff-view.tsx'
import { FailureState, Skeleton } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import styles from './inspector.module.css'
import { texts } from './texts.ts'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { showKeyHistory } from '../../common/records/key-history.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { useCommands } from '../../widgets/input/commands.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'

const words = texts.compare

type ComparedPart = 'value' | 'key' | 'headers'

export interface RecordDiffProps {
  readonly left: RecordId
  readonly right: RecordId
  readonly namesClusters?: boolean
  /** Buttons beside the tabs. */
  readonly actions?: ReactNode
}

/** Shows two records next to each other, with their differences marked. */
export function RecordDiff({ left, right, namesClusters = false, actions }: RecordDiffProps) {
  const [part, setPart] = useState<ComparedPart>('value')
  const first = useDetail(left)
  const second = useDetail(right)
  const leftTitle = useTitle(left, namesClusters)
  const rightTitle = useTitle(right, namesClusters)
  const failure = first.failure ?? second.failure
  if (failure !== undefined) return <FailureState failure={failure} onRetry={() => void first.reload().then(second.reload)} />
  if (first.data === undefined || second.data === undefined) return <Skeleton lines={8} />
  return (
    <>
      <div className={styles.compareBar}>
        <SubTabs
          label={words.parts}
          value={part}
          onChange={setPart}
          tabs={[
            { value: 'value', label: texts.bar.value },
            { value: 'key', label: texts.bar.key },
            { value: 'headers', label: texts.bar.headers },
          ]}
        />
        {actions}
      </div>
      <div className={styles.compareHeads}>
        <span className="mono cut" title={leftTitle}>
          {leftTitle}
        </span>
        <span className="mono cut" title={rightTitle}>
          {rightTitle}
        </span>
      </div>
      <div className={styles.compare}>
        <DiffView
          leftLabel={leftTitle}
          rightLabel={rightTitle}
          left={comparedText(first.data, part)}
          right={comparedText(second.data, part)}
          language={findLanguage(first.data, part)}
        />
      </div>
      {(isCut(first.data, part) || isCut(second.data, part)) && <p className="muted">{words.cut}</p>}
    </>
  )
}

function useDetail({ connection, topic, partition, offset }: RecordId) {
  const [{ key, value }] = useDecoderChoices(connection, topic)
  return useCall('records.detail', { connection, topic, partition, offset, keyDecoder: key, valueDecoder: value })
}

function useTitle({ connection, topic, partition, offset }: RecordId, namesCluster: boolean): string {
  const cluster = useConnection(connection)?.name ?? connection
  const position = formatSeekPosition({ topic, partition, offset })
  return namesCluster ? `${cluster} · ${position}` : position
}

function comparedText(detail: RecordDetail, part: ComparedPart): string {
  if (part === 'headers') return detail.headers.map(({ name, value }) => `${name}: ${value?.text ?? 'null'}`).join('\n')
  return detail[part]?.text ?? detail[part]?.failure ?? 'null'
}

const findLanguage = (detail: RecordDetail, part: ComparedPart): string =>
  part === 'headers' ? 'plaintext' : (detail[part]?.language ?? 'plaintext')

const isCut = (detail: RecordDetail, part: ComparedPart): boolean => part !== 'headers' && detail[part]?.truncated === true

/** Shows two records side by side once two are marked. */
export function RecordDiffDialog() {
  const { records } = useComparePair()
  const [left, right] = records
  if (left === undefined || right === undefined) return null
  return (
    <Dialog title={texts.compare.title} isOpen onClose={clearComparePair} widthPx={1_180}>
      <RecordDiff left={left} right={right} namesClusters />
    </Dialog>
  )
}

interface ChangeViewProps {
  readonly left: RecordId
  readonly right: RecordId
  readonly onClose: () => void
}

/** Compares two versions of a key. Shown instead of the inspector. */
export function ChangeView({ left, right, onClose }: ChangeViewProps) {
  useCommands({ closePanel: onClose })
  return (
    <section aria-label={texts.change.name} className={styles.change}>
      <RecordDiff
        key={`${left.offset} ${right.offset}`}
        left={left}
        right={right}
        actions={
          <>
            <Button tone="quiet" onClick={() => showKeyHistory(right)}>
              {texts.change.history}
            </Button>
            <IconButton label={texts.change.close} onClick={onClose}>
              <X aria-hidden />
            </IconButton>
          </>
        }
      />
    </section>
  )
}
