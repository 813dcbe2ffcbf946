// What the user has chosen in a topic's Messages view. A link starts a new visit with its own state, and Back returns to the previous one.
import * as z from 'zod/mini'
import type { LogEnds } from '../../../../src-main/contract/views/search.ts'
import { draftSchema } from '../../../common/query-box/query-draft.ts'
import { aboutRecords, recordPosition } from '../../../common/records/record-state.ts'
import { savedField } from '../../../tab-state/tab-state.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import type { FieldValueFilter } from '../scan/field-filters.ts'
import type { Search } from '../scan/search.ts'
import { isStartKind, type StartChoice, type StartKind } from '../toolbar/start-choice.ts'
import type { ReadContext } from './read-context.ts'
import type { RowPosition } from './row-window.ts'

/** The saved view whose columns and decoders a tab uses. */
export interface OpenView {
  readonly name: string
  /** The view's settings, which replace the user's preferences in this tab. The keys are those of the preferences. */
  readonly overrides: Readonly<Record<string, string>>
}

/** The field names are part of the stored format. */
export interface ListState {
  /** Where reading starts. */
  readonly choice: StartChoice
  /** A topic set is searched from its newest record only on request. By default, its matches are listed oldest first. */
  readonly searchesNewestFirst?: true | undefined
  /** When reading last started afresh. A range such as the last hour counts back from here. */
  readonly chosenAtMs: number
  readonly partitions: readonly number[] | null
  readonly isolation: ReadContext['isolation']
  /** Whether to show control records, such as transaction markers. */
  readonly showControl: boolean
  readonly search: Search
  /** The record from which *Find in all topics* has started this search. */
  readonly origin?: Required<RowPosition> | undefined
  /** Where the search that this one refines has read its large topics. */
  readonly aroundMs?: readonly number[] | undefined
  readonly fieldFilters: readonly FieldValueFilter[]
  /** Whether new records are added as they arrive. */
  readonly isLive?: boolean | undefined
  /** Where Live was first switched on in this range, or where the list was cleared. */
  readonly liveStart?: LogEnds | undefined
  /** Where the tail was at Clear, while the rest of `liveStart` is being looked up. */
  readonly clearedAt?: LogEnds | undefined
  /** The topics of a set whose rows are hidden, and which Live does not fetch. */
  readonly muted?: readonly string[] | undefined
  readonly sorting?: Sorting | null | undefined
  readonly openView?: OpenView | undefined
  readonly selected: RowPosition | null
  /** Whether the inspector is open for the selected record. */
  readonly isInspecting: boolean
}

export interface ListProps {
  readonly list: ListState
  readonly changeList: (change: Partial<ListState> | ((list: ListState) => Partial<ListState>)) => void
}

const startChoice = z.object({
  kind: z.custom<StartKind>(kind => typeof kind === 'string' && isStartKind(kind)),
  offset: z.union([
    z.object({ kind: z.literal('offset'), offset: z.number() }),
    z.object({ kind: z.literal('offsets'), offsets: z.array(z.extend(recordPosition, { untilOffset: z.optional(z.int()) })) }),
  ]),
  timestampMs: z.nullable(z.number()),
  untilMs: z.nullable(z.number()),
  typedTimes: z.exactOptional(z.record(z.string(), z.string())),
  record: z.nullable(recordPosition),
  fromNewest: z.optional(z.boolean()),
})

const fieldValue = z.object({ type: z.enum(['string', 'number', 'boolean', 'null', 'object', 'array']), value: z.string() })

const topicId = z.nullable(z.string())
const logEnd = z.extend(recordPosition, { topic: z.exactOptional(z.string()), topicId: z.exactOptional(topicId) })
const logEnds = z.object({ topicId, offsets: z.array(logEnd) })

export const listState = z.object({
  choice: startChoice,
  searchesNewestFirst: z.optional(z.literal(true)),
  chosenAtMs: z.number(),
  partitions: z.nullable(z.array(z.int())),
  isolation: z.enum(['read-committed', 'read-uncommitted']),
  showControl: z.boolean(),
  search: z.object({
    draft: draftSchema,
    submitted: z.nullable(z.extend(draftSchema, { nowMs: z.number() })),
  }),
  origin: z.optional(z.extend(recordPosition, { topic: z.string() })),
  aroundMs: z.optional(z.array(z.number())),
  fieldFilters: z.array(z.object({ kind: z.literal('field'), field: z.string(), equals: z.nullable(fieldValue) })),
  isLive: z.optional(z.boolean()),
  liveStart: z.optional(logEnds),
  clearedAt: z.optional(logEnds),
  muted: z.optional(z.array(z.string())),
  sorting: z.nullish(z.object({ column: z.string(), descending: z.boolean() })),
  openView: z.optional(z.object({ name: z.string(), overrides: z.record(z.string(), z.string()) })),
  selected: z.nullable(z.extend(recordPosition, { topic: z.exactOptional(z.string()) })),
  isInspecting: z.boolean(),
})

/** Null until the visit's link has been applied. */
export const listField = aboutRecords(
  savedField<ListState | null>('messages.list', z.nullable(listState), null, { scope: 'visit' }),
  list =>
    list && {
      ...list,
      chosenAtMs: Date.now(),
      liveStart: undefined,
      clearedAt: undefined,
      origin: undefined,
      selected: null,
      isInspecting: false,
    },
)
