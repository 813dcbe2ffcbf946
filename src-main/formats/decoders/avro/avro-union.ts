// Avro's own JSON encoding wraps every non-null union value in the name of its branch, as in `{"long": 5}`. We show such a *named* value
// only where the bare value would be ambiguous, so that the JSON is easy to read and still encodes back to the same bytes.
//
//   ["null", "string"]   "a" is shown bare, because only one branch accepts it.
//   ["int", "long"]      The int 5 is shown bare. The long 5 is shown as {"long": 5}, because a bare 5 would be encoded as an int.
//   [Cat, Dog]           Two records are *lookalikes*: both are JSON objects. In a union with lookalikes, every non-null value is named.
import { parseExactJson, type ExactJson } from '../../json/exact-json.ts'
import { parsePlainScalar, parseLogicalScalar } from './avro-scalars.ts'
import { branchName, type AvroType, type AvroUnion } from './avro-type.ts'

/** Decides whether a value is shown with the name of its branch, as in `{"long": 5}`. */
export interface BranchNaming {
  /** `index` is the value's branch, and `text` its JSON. `onlyKey` is set if the value is an object with exactly one key. */
  isNamed(index: number, text: string, onlyKey: string | undefined): boolean
  /** Tells from the schema alone whether `isNamed` is true for the values of a branch. */
  readonly predict: (index: number) => 'always' | 'never' | 'sometimes'
}

/** The JSON type of a scalar. `text` is a JSON string. */
type Form = 'text' | 'number' | 'boolean'

export function createBranchNaming({ branches }: AvroUnion): BranchNaming {
  const branchNames = new Set(branches.map(branchName))
  const lookalikeGroups = branches.map(findLookalikeGroup)
  const hasLookalikes = new Set(lookalikeGroups).size < lookalikeGroups.length
  const fitsSeveralBranches = (form: Form) => branches.filter(type => listJsonForms(type).includes(form)).length > 1
  const isAmbiguousForm = {
    text: fitsSeveralBranches('text'),
    number: fitsSeveralBranches('number'),
    boolean: fitsSeveralBranches('boolean'),
  }
  const predict: BranchNaming['predict'] = index => {
    const branch = branches[index] as AvroType
    if (branch.kind === 'null') return 'never'
    // Naming all values, and not just the ambiguous ones, gives all records of a topic the same shape.
    if (hasLookalikes) return 'always'
    if (branch.kind === 'record') {
      // A record whose only field is called `long` would be mistaken for a named value of the branch `long`.
      const looksLikeNamedValue = branch.fields.length === 1 && branchNames.has(branch.fields[0]!.name)
      return looksLikeNamedValue ? 'always' : 'never'
    }
    const dependsOnValue =
      branch.kind === 'map' || branch.kind === 'union' || listJsonForms(branch).some(form => isAmbiguousForm[form])
    return dependsOnValue ? 'sometimes' : 'never'
  }
  const isNeverNamed = branches.map((_, index) => predict(index) === 'never')
  return {
    predict,
    isNamed(index, text, onlyKey) {
      if (branches[index]?.kind === 'null') return false
      if (hasLookalikes) return true
      // This shortcut is for speed: `text` was built by concatenation, and reading `text[0]` makes V8 copy it into one flat string.
      if (isNeverNamed[index] === true) return false
      const firstChar = text[0] as string
      // A bare object is ambiguous only if it looks like a named value. An array never is.
      if (firstChar === '{') return onlyKey !== undefined && branchNames.has(onlyKey)
      if (firstChar === '[') return false
      if (!isAmbiguousForm[detectForm(firstChar)]) return false
      // A scalar is named if the encoder would choose another branch for the bare value.
      return findScalarBranch(branches, parseExactJson(text)) !== index
    },
  }
}

/**
 * Returns the index of the branch that a bare scalar is encoded as. A branch that accepts the value as it is wins over one that accepts it
 * through a logical type. For example, "2024-08-13" is encoded as a string if the union has both a `date` and a `string`.
 */
export function findScalarBranch(branches: readonly AvroType[], json: ExactJson): number | undefined {
  const plainIndex = branches.findIndex(type => parsePlainScalar(type, json) !== undefined)
  if (plainIndex >= 0) return plainIndex
  const logicalIndex = branches.findIndex(type => fitsLogicalType(type, json))
  return logicalIndex >= 0 ? logicalIndex : undefined
}

function fitsLogicalType(type: AvroType, json: ExactJson): boolean {
  try {
    return parseLogicalScalar(type, json) !== undefined
  } catch {
    return false
  }
}

/** Two branches are lookalikes if they are in the same group. `long` has its own group, so its values are named only where needed. */
function findLookalikeGroup({ kind }: AvroType): string {
  switch (kind) {
    case 'int':
    case 'float':
    case 'double':
      return 'number'
    case 'enum':
      return 'string'
    case 'fixed':
      return 'bytes'
    case 'map':
      return 'record'
    default:
      return kind
  }
}

/** Tells the type of a JSON scalar from its first character. */
function detectForm(firstChar: string): Form {
  if (firstChar === '"') return 'text'
  return firstChar === 't' || firstChar === 'f' ? 'boolean' : 'number'
}

/** Lists the forms that a scalar of this type may have. A logical type can change the form: a date is a string, a decimal a number. */
function listJsonForms(type: AvroType): readonly Form[] {
  switch (type.kind) {
    case 'boolean':
      return ['boolean']
    case 'string':
    case 'enum':
      return ['text']
    case 'int':
    case 'long':
      return type.logical === undefined ? ['number'] : ['number', 'text']
    case 'bytes':
    case 'fixed':
      return type.logical === undefined ? ['text'] : ['number', 'text']
    case 'float':
    case 'double':
      // Infinity and NaN are strings in JSON.
      return ['number', 'text']
    default:
      return []
  }
}
