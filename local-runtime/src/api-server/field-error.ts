export type FieldErrorType = keyof typeof TYPE_MESSAGES;

/** A validation error of one field. The message omits `value` if it is undefined. */
export interface FieldError {
  readonly type: FieldErrorType;
  readonly field: string;
  readonly value?: unknown;
  readonly detail: string;
}

const TYPE_MESSAGES = {
  FieldValueInvalid: 'Invalid value',
  FieldValueTypeInvalid: 'Invalid value',
  FieldValueRequired: 'Required value',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueForbidden: 'Forbidden',
  FieldValueTooLong: 'Too long',
  FieldValueTooMany: 'Too many',
};
const WITHOUT_VALUE = new Set<FieldErrorType>([
  'FieldValueRequired',
  'FieldValueForbidden',
  'FieldValueTooLong',
]);

/** Formats an error like kube-apiserver: `Invalid value: 9: must be less than 7`. */
export function fieldErrorBody(error: FieldError): string {
  const head =
    WITHOUT_VALUE.has(error.type) || error.value === undefined
      ? TYPE_MESSAGES[error.type]
      : `${TYPE_MESSAGES[error.type]}: ${JSON.stringify(error.value)}`;
  return error.detail === '' ? head : `${head}: ${error.detail}`;
}

export function invalidField(field: string, value: unknown, detail: string): FieldError {
  return { type: 'FieldValueInvalid', field, value, detail };
}

export function requiredField(field: string, detail = ''): FieldError {
  return { type: 'FieldValueRequired', field, detail };
}

export function forbiddenField(field: string, detail: string): FieldError {
  return { type: 'FieldValueForbidden', field, detail };
}

export function duplicateField(field: string, value: unknown): FieldError {
  return { type: 'FieldValueDuplicate', field, value, detail: '' };
}

export function unsupportedField(
  field: string,
  value: unknown,
  allowed: readonly unknown[],
): FieldError {
  const shown = allowed.map((one) =>
    JSON.stringify(typeof one === 'string' ? one : JSON.stringify(one)),
  );
  const detail = `supported values: ${shown.join(', ')}`;
  return { type: 'FieldValueNotSupported', field, value, detail };
}
