import { useMemo, useState } from 'react'
import type { AccessRuleView } from '../../../src-main/contract/views/access.ts'
import type { LocalPermissions } from '../../../src-main/contract/views/local-cluster.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { TextField } from '../../widgets/controls/fields.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import {
  buildMatrixRow,
  buildTopicColumns,
  listPrincipals,
  type Grant,
  type MatrixCell,
  type MatrixRow,
  type TopicColumn,
} from './access-matrix.ts'
import styles from './access.module.css'
import { texts } from './texts.ts'
import { useVerdicts } from './use-access.ts'
import { UserDialog } from './user-dialog.tsx'

const matrixTexts = texts.matrix
const rowsPerPage = { min: 5, max: 30 }
const cellsPerPageMax = 80_000
/** Every user on a page is evaluated for every topic, so a large cluster gets shorter pages. */
const countRowsPerPage = (topicCount: number): number =>
  Math.max(rowsPerPage.min, Math.min(rowsPerPage.max, Math.floor(cellsPerPageMax / topicCount)))
/** The search field appears only when there are more users or topics than this. */
const usersWithoutSearchMax = 10
const topicsWithoutSearchMax = 6

interface MatrixProps {
  readonly acls: readonly AccessRuleView[]
  readonly users: readonly string[]
  readonly topics: readonly string[]
  /** The super user, if known. */
  readonly administrator: string | undefined
  /** The connected clients, and which permissions they have used. Only available for the local cluster. */
  readonly activity: LocalPermissions | undefined
}

/**
 * The permission matrix, with users as rows. A column stands for one or more topics, and two more columns cover groups and all
 * other resources. A cell lists grants: the operations, such as Read, that the ACLs allow or deny to the user there.
 */
export function MatrixView({ administrator, acls, activity, topics, users }: MatrixProps) {
  const [search, setSearch] = useState('')
  const [pageCount, setPageCount] = useState(1)
  const rowsMax = pageCount * countRowsPerPage(topics.length)
  const [selectedUser, setSelectedUser] = useState<string | null>(null)
  const allPrincipals = useMemo(() => listPrincipals(acls, users), [acls, users])
  const principals = useMemo(() => filterOrKeepAll(allPrincipals, search), [allPrincipals, search])
  const columns = useMemo(() => buildTopicColumns(filterOrKeepAll(topics, search)), [topics, search])
  const shownPrincipals = useMemo(() => principals.slice(0, rowsMax), [principals, rowsMax])
  const { rows, failure } = useMatrixRows(shownPrincipals, columns, { acls, topics, activity })
  if (allPrincipals.length === 0) return <EmptyState title={matrixTexts.noAcls}>{matrixTexts.noAclsHint}</EmptyState>
  const superUser = `User:${administrator}`
  const hasSearchField = allPrincipals.length > usersWithoutSearchMax || topics.length > topicsWithoutSearchMax
  return (
    <div className={styles.part}>
      {hasSearchField && (
        <div className={styles.search}>
          <TextField
            label={matrixTexts.search}
            hideLabel
            placeholder={matrixTexts.search}
            type="search"
            value={search}
            onChange={setSearch}
          />
        </div>
      )}
      <table className={styles.table} aria-label={texts.views.matrix}>
        <MatrixHead columns={columns} />
        <tbody>
          {rows.map(row => (
            <UserRow
              key={row.principal}
              row={row}
              activity={activity}
              topicCounts={columns.map(it => it.topics.length)}
              isSuperUser={row.principal === superUser}
              onSelect={setSelectedUser}
            />
          ))}
        </tbody>
      </table>
      <div className={styles.buttons}>
        {principals.length > rowsMax && (
          <Button onClick={() => setPageCount(pageCount + 1)}>{matrixTexts.more(principals.length - rowsMax)}</Button>
        )}
        {activity !== undefined && <Legend />}
        {administrator === undefined && <p className="muted">{matrixTexts.superUsersUnknown}</p>}
        {failure !== undefined && <FailureText failure={failure} />}
      </div>
      {selectedUser !== null && (
        <UserDialog
          acls={acls}
          topics={topics}
          principal={selectedUser}
          isSuperUser={selectedUser === superUser}
          onClose={() => setSelectedUser(null)}
        />
      )}
    </div>
  )
}

/** Evaluates the ACLs for the users on every topic. A user gets a row once the result has arrived. */
function useMatrixRows(
  shownPrincipals: readonly string[],
  columns: readonly TopicColumn[],
  { acls, topics, activity }: Pick<MatrixProps, 'acls' | 'topics' | 'activity'>,
) {
  const resources = useMemo(() => topics.map(name => ({ type: 'TOPIC', name })), [topics])
  const { byUser: verdictsByUser, failure } = useVerdicts(acls, shownPrincipals, resources)
  const rows = useMemo(
    () =>
      shownPrincipals.flatMap(principal => {
        const verdicts = verdictsByUser?.get(principal)
        return verdicts === undefined ? [] : [buildMatrixRow(principal, verdicts, columns, acls, activity)]
      }),
    [shownPrincipals, verdictsByUser, columns, acls, activity],
  )
  return { rows, failure }
}

function MatrixHead({ columns }: { readonly columns: readonly TopicColumn[] }) {
  return (
    <thead>
      <tr>
        <th scope="col">{matrixTexts.user}</th>
        {columns.map(({ title, topics: names }) => (
          <th key={names[0]} scope="col" className={styles.topic}>
            <code>{title}</code>
            {names.length > 1 && <div>{matrixTexts.topics(names.length)}</div>}
          </th>
        ))}
        <th scope="col" className={styles.apart}>
          {matrixTexts.groups}
        </th>
        <th scope="col">{matrixTexts.others}</th>
      </tr>
    </thead>
  )
}

/** One search text filters both users and topics, so a list without any match is left unfiltered. */
function filterOrKeepAll(names: readonly string[], search: string): readonly string[] {
  const searchText = search.trim().toLowerCase()
  const matchingNames = names.filter(name => {
    const shownName = name.replace(/^User:/, '')
    return shownName.toLowerCase().includes(searchText)
  })
  return matchingNames.length === 0 ? names : matchingNames
}

interface RowProps {
  readonly row: MatrixRow
  /** The number of topics in each column. */
  readonly topicCounts: readonly number[]
  readonly activity: LocalPermissions | undefined
  readonly isSuperUser: boolean
  readonly onSelect: (principal: string) => void
}

function UserRow({ isSuperUser, onSelect, row, activity, topicCounts }: RowProps) {
  const { groups: groupsCell, others: othersCell, principal, topics: topicCells } = row
  const clients = activity?.clients.filter(({ user }) => `User:${user}` === principal) ?? []
  const connections = clients.reduce((sum, client) => sum + client.connections, 0)
  const renderCell = (cell: MatrixCell, topicCount?: number) =>
    isSuperUser ? <span className="muted">{matrixTexts.all}</span> : <Grants cell={cell} topicCount={topicCount} />
  return (
    <tr>
      <th scope="row">
        <button type="button" className={styles.name} title={texts.user.title(principal)} onClick={() => onSelect(principal)}>
          {texts.nameOf(principal)}
        </button>
        {(isSuperUser || connections > 0) && (
          <div>{connections > 0 ? matrixTexts.connections(connections) : matrixTexts.superUser}</div>
        )}
      </th>
      {topicCells.map((cell, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- cells have no state
        <td key={index} className={styles.topic}>
          {renderCell(cell, topicCounts[index])}
        </td>
      ))}
      <td className={styles.apart}>{renderCell(groupsCell)}</td>
      <td>{renderCell(othersCell)}</td>
    </tr>
  )
}

/** `topicCount` is the number of topics in the column; undefined for a column of other resources. */
const Grants = ({ cell, topicCount }: { readonly cell: MatrixCell; readonly topicCount: number | undefined }) => (
  <div className={styles.grants}>
    {cell.grants.map(grant => (
      <GrantMark key={`${grant.isDenied} ${grant.operation}`} grant={grant} topicCount={topicCount} />
    ))}
    {/* The number of the user's requests for these resources that the brokers have denied. */}
    {cell.refusals > 0 && <span className={classes(styles.grant, styles.refused)}>{matrixTexts.refused(cell.refusals)}</span>}
  </div>
)

const namesInCellMax = 3
const namesInTooltipMax = 20

/** `usedCount` is how many of the grant's resources the user has accessed, or undefined if the cluster does not report that. */
function GrantMark({ grant, topicCount }: { readonly grant: Grant; readonly topicCount: number | undefined }) {
  const { isDenied, operation, resources, usedCount } = grant
  const operationLabel = isDenied ? matrixTexts.deny(texts.operation(operation)) : texts.operation(operation)
  const isUnused = usedCount === 0 && !isDenied
  const resourceList = `${resources.slice(0, namesInTooltipMax).join(', ')}${resources.length > namesInTooltipMax ? ', …' : ''}`
  return (
    <span
      className={classes(styles.grant, isDenied && styles.denied, isUnused && styles.unused)}
      title={matrixTexts.tooltip(operationLabel, resourceList, isDenied ? undefined : usedCount)}
    >
      {formatGrant(operationLabel, resources, topicCount)}
      {isUnused && <span className="visually-hidden"> ({matrixTexts.unused})</span>}
    </span>
  )
}

/**
 * In a topic column, the header names the topics, so a grant shows only its operation, and how many of several topics it covers.
 * In the other columns, it also lists its resources, or counts them if there are many.
 */
function formatGrant(operationLabel: string, resources: readonly string[], topicCount: number | undefined): string {
  if (topicCount !== undefined)
    return topicCount > 1 ? matrixTexts.operationOnSome(operationLabel, resources.length, topicCount) : operationLabel
  return resources.length > namesInCellMax
    ? matrixTexts.operationWithCount(operationLabel, resources.length)
    : `${operationLabel} ${resources.join(', ')}`
}

/** Shows how a grant looks if the user has used it, and if not. */
const Legend = () => (
  <p className={classes(styles.buttons, 'muted')}>
    <span className={styles.grant}>{texts.operation('READ')}</span>
    {matrixTexts.used}
    <span className={classes(styles.grant, styles.unused)}>{texts.operation('READ')}</span>
    {matrixTexts.unusedSince}
  </p>
)
