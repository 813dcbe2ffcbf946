// For a group with very many partitions, the polled detail is abridged: it has the totals, but only the partitions with the
// highest lag. This file loads the whole detail for the views that need it, and has the banners that say which of the two is shown.
import type { ReactNode } from 'react'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import type { GroupDetail } from '../../../src-main/contract/views/groups.ts'
import { useCall, type CallState } from '../../bridge/use-call.ts'
import { Banner, Loaded, MissingBanner, useNow } from '../../widgets/display/states.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { texts } from './texts.ts'

const abridgedTexts = texts.abridged

/** A larger group is refreshed less often, which limits the traffic to about 35 kB/s. */
const refreshMsPerPartition = 3
const refreshMinMs = 10_000

/** Requests all partitions of a group whose detail is abridged. For any other, it makes no call. */
export const useWholeDetail = (connection: string, detail: GroupDetail | undefined): CallState<GroupDetail> =>
  useCall('groups.detail', detail?.abridged === undefined ? null : { connection, group: detail.summary.group }, {
    refreshMs: Math.max(refreshMinMs, (detail?.abridged?.partitions ?? 0) * refreshMsPerPartition),
  })

interface WholeDetailProps {
  readonly connection: string
  readonly detail: GroupDetail
  readonly children: (detail: GroupDetail) => ReactNode
}

/** Renders its children with every partition of the group, loading them first if the detail is abridged. */
export function WholeDetail({ connection, detail, children }: WholeDetailProps) {
  const state = useWholeDetail(connection, detail)
  if (detail.abridged === undefined) return children(detail)
  const reload = () => void state.reload()
  return (
    <Loaded state={state} lines={10}>
      {wholeDetail => (
        <>
          <MissingBanner missing={wholeDetail.missing} onRetry={reload} />
          <Banner tone="info" actions={<Button onClick={reload}>{texts.groups.refresh}</Button>}>
            <ReadAgo atMs={wholeDetail.asOfMs} format={age => abridgedTexts.whole(wholeDetail.partitions.length, age)} />
          </Banner>
          {children(wholeDetail)}
        </>
      )}
    </Loaded>
  )
}

/** Says what an abridged detail leaves out, and how old it is. */
export const AbridgedBanner = ({ detail: { abridged, partitions, asOfMs } }: { readonly detail: GroupDetail }) =>
  abridged && (
    <Banner tone="info">
      <ReadAgo atMs={asOfMs} format={age => abridgedTexts.listed(partitions.length, abridged.partitions, age)} />
    </Banner>
  )

/** Shows the age of the data. It opts out of the banner's live region, so that screen readers do not announce every second. */
function ReadAgo({ atMs, format }: { readonly atMs: number; readonly format: (age: string) => string }) {
  const seconds = Math.max(1, Math.round((useNow(1_000) - atMs) / 1_000))
  return <span aria-live="off">{format(formatDuration(seconds * 1_000))}</span>
}
