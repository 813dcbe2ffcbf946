import { useState } from 'react'
import { ChangeView } from '../../features/inspector/record-diff.tsx'
import { Inspector } from '../../features/inspector/inspector.tsx'
import { KeysView, type InspectedKey } from '../../features/messages/keys/keys-view.tsx'
import type { KeyMoments } from '../../navigation/topic-address.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { openPage } from '../../navigation/tabs.ts'
import { InspectorSplit } from './inspector-split.tsx'
import { DeadLettersView } from '../../features/dead-letters/dead-letters-view.tsx'
import { RecordEditor } from '../../features/produce/record-editor.tsx'

const noMoments: KeyMoments = {}

/** The keys of a topic, with the selected one in the inspector: its newest record, or what changed in it. */
export function TopicKeysPane({ route }: { readonly route: RouteOf<'topic'> }) {
  const { connection, topic } = route
  const [inspected, setInspected] = useState<InspectedKey | null>(null)
  // `moments` are the point in time whose keys are shown, and an earlier one to compare with. By default, the current keys are shown.
  const routeMoments = route.moments ?? noMoments
  const [moments, setMoments] = useState(routeMoments)
  // This pane stays mounted while another view of the topic is open. That view's route has no `moments`, and following it would make
  // the pane read the topic again.
  if (route.view === 'keys' && routeMoments !== moments) setMoments(routeMoments)
  return (
    <InspectorSplit
      list={
        <KeysView
          connection={connection}
          topic={topic}
          moments={moments}
          onMoments={next => {
            setInspected(null)
            openPage({ ...route, moments: next })
          }}
          onInspect={setInspected}
        />
      }
      inspector={
        inspected === null ? null : (
          <InspectedRecord connection={connection} topic={topic} inspected={inspected} onClose={() => setInspected(null)} />
        )
      }
    />
  )
}

interface InspectedProps {
  readonly connection: string
  readonly topic: string
  readonly inspected: InspectedKey
  readonly onClose: () => void
}

/** Shows the key's record or, if there is an earlier one to compare with (`beforeOffset`), the difference between the two. */
function InspectedRecord({ connection, topic, inspected, onClose }: InspectedProps) {
  const { partition, offset, beforeOffset } = inspected
  const record = { connection, topic, partition, offset }
  if (beforeOffset === null) return <Inspector connection={connection} topic={topic} record={record} onClose={onClose} />
  return <ChangeView left={{ ...record, offset: beforeOffset }} right={record} onClose={onClose} />
}

/** A topic's dead-letter records, with the selected one in the inspector. */
export function TopicDeadLetters({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const [record, setRecord] = useState<{ readonly partition: number; readonly offset: number } | null>(null)
  return (
    <InspectorSplit
      list={
        <DeadLettersView
          connection={connection}
          topic={topic}
          Editor={RecordEditor}
          isInspecting={record !== null}
          onInspect={setRecord}
        />
      }
      inspector={record && <Inspector connection={connection} topic={topic} record={record} onClose={() => setRecord(null)} />}
    />
  )
}
