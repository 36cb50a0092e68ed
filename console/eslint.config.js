import js from '@eslint/js';
import hooks from 'eslint-plugin-react-hooks';
import { defineConfig } from 'eslint/config';
import ts from 'typescript-eslint';

const markup = "Users' text must stay text: render it as children.";
const patterns = ['**/test/**'];
const useMutation = {
  name: '@tanstack/react-query',
  importNames: ['useMutation'],
  message: 'Send a change with useChange, which a double click cannot repeat.',
};

export default defineConfig(
  { ignores: ['dist', 'src/api/schema.d.ts', 'eslint.config.js'] },
  js.configs.recommended,
  ts.configs.recommendedTypeChecked,
  // Its other rules are for the React Compiler, which the console does not use.
  {
    plugins: { 'react-hooks': hooks },
    rules: { 'react-hooks/rules-of-hooks': 'error', 'react-hooks/exhaustive-deps': 'error' },
  },
  {
    languageOptions: { parserOptions: { projectService: true } },
    rules: {
      eqeqeq: ['error', 'always', { null: 'ignore' }],
      'no-restricted-syntax': [
        'error',
        { selector: 'JSXAttribute[name.name="dangerouslySetInnerHTML"]', message: markup },
        { selector: 'MemberExpression[property.name=/^(inner|outer)HTML$/]', message: markup },
      ],
    },
  },
  {
    files: ['src/**'],
    ignores: ['**/*.test.{ts,tsx}'],
    rules: { 'no-restricted-imports': ['error', { patterns, paths: [useMutation] }] },
  },
  // These log in and out, or change nothing that a person has stored.
  {
    files: ['**/{useChange,useDrafting}.ts', '**/{Login,Shell,ExportButton}.tsx'],
    rules: { 'no-restricted-imports': ['error', { patterns }] },
  },
  // Playwright's fixtures call a parameter named `use` and need a destructured first parameter.
  { files: ['e2e/**'], rules: { 'react-hooks/rules-of-hooks': 'off', 'no-empty-pattern': 'off' } },
);
