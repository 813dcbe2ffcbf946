import { parseExactJson, type ExactJson } from '../../json/exact-json.ts'
import { parsePlainScalar, parseLogicalScalar } from './avro-scalars.ts'
import { branchName, type AvroType, type AvroUnion } from './avro-type.ts'

/** Decides whether a value is shown with the name of its branch, as in `{"long": 5}`. */
export interface BranchNaming {
  /** `text` is the value as JSON; `onlyKey` is the key of an object that has just one. */
  isNamed(index: number, text: string, onlyKey: string | undefined): boolean
  /** What `isNamed` returns for the values of a branch. */
  readonly predict: (index: number) => 'always' | 'never' | 'sometimes'
}

/**
 * A value is shown with the name of its branch only if it could otherwise be written back as another branch. Types that look the same in
 * JSON, such as two records, always have the name, so that all rows of a topic look alike.
 */
export function createBranchNaming({ branches }: AvroUnion): BranchNaming {
  const names = new Set(branches.map(branchName))
  const groups = branches.map(findLookalikeGroup)
  const hasLookalikes = new Set(groups).size < groups.length
  const countBranches = (form: Form) => branches.filter(type => listJsonForms(type).includes(form)).length
  const isShared = { text: countBranches('text') > 1, number: countBranches('number') > 1, boolean: countBranches('boolean') > 1 }
  const predict: BranchNaming['predict'] = index => {
    const branch = branches[index] as AvroType
    if (branch.kind === 'null') return 'never'
    if (hasLookalikes) return 'always'
    // A record whose only field is named like a branch could be mistaken for that branch.
    if (branch.kind === 'record') return branch.fields.length === 1 && names.has(branch.fields[0]!.name) ? 'always' : 'never'
    const varies = branch.kind === 'map' || branch.kind === 'union' || listJsonForms(branch).some(form => isShared[form])
    return varies ? 'sometimes' : 'never'
  }
  const isNever = branches.map((_, index) => predict(index) === 'never')
  return {
    predict,
    isNamed(index, text, onlyKey) {
      if (branches[index]?.kind === 'null') return false
      if (hasLookalikes) return true
      // Reading a character would copy the pieces of the text into one string.
      if (isNever[index] === true) return false
      const first = text[0] as string
      if (first === '{') return onlyKey !== undefined && names.has(onlyKey)
      if (first === '[') return false
      if (!isShared[detectForm(first)]) return false
      return findScalarBranch(branches, parseExactJson(text)) !== index
    },
  }
}

/** Finds the branch of a string, number or boolean that is written without the branch's name. The plain form of a type is tried first. */
export function findScalarBranch(branches: readonly AvroType[], json: ExactJson): number | undefined {
  const plain = branches.findIndex(type => parsePlainScalar(type, json) !== undefined)
  if (plain >= 0) return plain
  const readable = branches.findIndex(type => isReadable(type, json))
  return readable >= 0 ? readable : undefined
}

function isReadable(type: AvroType, json: ExactJson): boolean {
  try {
    return parseLogicalScalar(type, json) !== undefined
  } catch {
    return false
  }
}

/** Types of the same group look the same in JSON. */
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

type Form = 'text' | 'number' | 'boolean'

/** Tells the type of a JSON scalar from its first character. */
function detectForm(first: string): Form {
  if (first === '"') return 'text'
  return first === 't' || first === 'f' ? 'boolean' : 'number'
}

/** The JSON types that a value of the type may have. */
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
