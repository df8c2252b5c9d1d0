/** Kubernetes' qualified names: keys of labels and annotations, taints, topologies. */
const KEY_PATTERN =
  '^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$';
const KEY_WORDS =
  'at most 63 letters, digits, "-", "_" and ".", after an optional prefix like example.com/';

/** Schema options for a qualified name. */
export const labelKey = {
  minLength: 1,
  maxLength: 317,
  pattern: KEY_PATTERN,
  'x-radondb-message': `must be ${KEY_WORDS}`,
};

/** Schema options for a label value. */
export const labelValue = {
  maxLength: 63,
  pattern: '^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$',
  'x-radondb-message':
    'must be a label value: at most 63 letters, digits, "-", "_" and "."; quote numbers and booleans in YAML',
};
