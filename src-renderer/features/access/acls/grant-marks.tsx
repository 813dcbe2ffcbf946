// The content of a cell in the permission matrix. A grant is an operation that the ACLs allow or deny to a user, together with the
// resources to which that applies. Each grant is drawn as a small label, such as `read`, `no write` or `read billing-*`.
import { classes } from '../../../widgets/classes.ts'
import type { Grant, MatrixCell } from './access-matrix.ts'
import styles from '../access.module.css'
import { texts } from '../texts.ts'

const matrixTexts = texts.matrix
const namesInCellMax = 3
const namesInTooltipMax = 20

/** A cell in a column of `topicCount` topics. The header names them, so a grant only counts the topics it covers: `read 2 of 5`. */
export function TopicGrants({ cell, topicCount }: { readonly cell: MatrixCell; readonly topicCount: number }) {
  const formatLabel = (operationLabel: string, topics: readonly string[]) =>
    topicCount > 1 ? matrixTexts.operationOnSome(operationLabel, topics.length, topicCount) : operationLabel
  return <Grants cell={cell} formatLabel={formatLabel} />
}

/** A cell in the column of groups or of other resources. A grant lists its resources, or counts them if there are many. */
export function ResourceGrants({ cell }: { readonly cell: MatrixCell }) {
  const formatLabel = (operationLabel: string, resources: readonly string[]) =>
    resources.length > namesInCellMax
      ? matrixTexts.operationWithCount(operationLabel, resources.length)
      : `${operationLabel} ${resources.join(', ')}`
  return <Grants cell={cell} formatLabel={formatLabel} />
}

type FormatLabel = (operationLabel: string, resources: readonly string[]) => string

function Grants({ cell, formatLabel }: { readonly cell: MatrixCell; readonly formatLabel: FormatLabel }) {
  const { grants, refusals: deniedRequestCount } = cell
  return (
    <div className={styles.grants}>
      {grants.map(grant => (
        <GrantMark key={`${grant.isDenied} ${grant.operation}`} grant={grant} formatLabel={formatLabel} />
      ))}
      {deniedRequestCount > 0 && (
        <span className={classes(styles.grant, styles.refused)}>{matrixTexts.refused(deniedRequestCount)}</span>
      )}
    </div>
  )
}

function GrantMark({ grant, formatLabel }: { readonly grant: Grant; readonly formatLabel: FormatLabel }) {
  // `usedCount` is how many of the resources the user has accessed. It is undefined if the cluster does not report that.
  const { isDenied, operation, resources, usedCount } = grant
  const operationLabel = isDenied ? matrixTexts.deny(texts.operation(operation)) : texts.operation(operation)
  const isUnused = usedCount === 0 && !isDenied
  const resourceList = `${resources.slice(0, namesInTooltipMax).join(', ')}${resources.length > namesInTooltipMax ? ', …' : ''}`
  return (
    <span
      className={classes(styles.grant, isDenied && styles.denied, isUnused && styles.unused)}
      title={matrixTexts.tooltip(operationLabel, resourceList, isDenied ? undefined : usedCount)}
    >
      {formatLabel(operationLabel, resources)}
      {isUnused && <span className="visually-hidden"> ({matrixTexts.unused})</span>}
    </span>
  )
}

/** Shows how a grant looks if the user has used it, and if not. */
export const GrantLegend = () => (
  <p className={classes(styles.buttons, 'muted')}>
    <span className={styles.grant}>{texts.operation('READ')}</span>
    {matrixTexts.used}
    <span className={classes(styles.grant, styles.unused)}>{texts.operation('READ')}</span>
    {matrixTexts.unusedSince}
  </p>
)
