import { useCallback, useState } from 'react'
import type { ClusterOverview, RateSample } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import type { MenuEntry } from '../../widgets/menu.tsx'
import type { BrokerRow } from './broker-rows.ts'
import { Brokers } from './brokers.tsx'
import { AddBroker, EmptyDialog, RetireDialog } from './member-dialogs.tsx'
import { useRetirements } from './retirements.ts'
import { texts } from './broker-texts.ts'

const words = texts.members

export interface LocalBrokersProps {
  readonly rows: readonly BrokerRow[]
  readonly samples: readonly RateSample[]
  readonly local: LocalClusterView
  readonly overview: ClusterOverview | undefined
  readonly highlighted: number | undefined
}

type RequestedAction = { readonly action: 'retire' | 'empty'; readonly brokerId: number }

/** The brokers of the local cluster. Brokers can be added, retired and emptied. */
export function LocalBrokers({ rows, samples, local, overview, highlighted }: LocalBrokersProps) {
  const [requested, setRequested] = useState<RequestedAction | null>(null)
  const retirements = useRetirements()
  const moreActions = useCallback(
    (row: BrokerRow): readonly MenuEntry[] => {
      const { brokerId } = row
      const isVoter = row.local?.isVoter === true ? words.voterStays : undefined
      return [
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
      {requested?.action === 'empty' && <EmptyDialog brokerId={requested.brokerId} broker={broker} onClose={close} />}
    </>
  )
}
